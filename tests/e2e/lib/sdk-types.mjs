// SPDX-License-Identifier: Apache-2.0
// Reads the types of the official SDKs with the TypeScript compiler.
import { join } from 'node:path';
import { createFileSystemLayer } from 'typescript/fs';
import { API, ModuleKind, SymbolFlags, TypeFlags } from 'typescript/sync';

// Caches the results, because each query is a round trip to the compiler's process.
function memoize(query) {
    const cache = new Map();
    return (key) => cache.getOrInsertComputed(key, query);
}

/**
 * Compiles a module, and returns the types that it exports as `declared`, with functions to examine them.
 * @param {string} source
 */
export function compileTypes(source) {
    const file = join(import.meta.dirname, 'requests-of-sdks.ts');
    const compilerOptions = { strict: true, types: [], skipLibCheck: true, lib: ['lib.es2022.d.ts'], module: ModuleKind.NodeNext };
    const snapshot = new API().createSnapshot({
        fileSystem: createFileSystemLayer([[file, source]]),
        createPrograms: [{ rootFiles: [file], compilerOptions }],
    });
    const [{ program, checker }] = snapshot.getProjects();
    const { String: Text, Number: Figure, Null, Undefined, BooleanLike } = TypeFlags;

    const choices = memoize((type) => (type.isUnionType() ? type.getTypes() : [type]).filter((one) => !(one.flags & (Null | Undefined))));
    const isText = (type) => (type.isIntersectionType() ? type.getTypes() : [type]).some((one) => one.flags & Text);
    const isConstant = (type) => type.isStringLiteralType() || type.isNumberLiteralType();
    const itemOf = memoize((type) => checker.isArrayType(type) && checker.getTypeArguments(type)[0]);
    const typeOf = memoize((field) => checker.getTypeOfSymbol(field));

    // A small value has the required fields, and those that tell what an object is.
    function least(types) {
        const [type] = choices(types);
        if (type === undefined || isConstant(type)) {
            return type?.value;
        }
        if (isText(type) || type.flags & (Figure | BooleanLike)) {
            return isText(type) ? 'x' : type.flags & Figure ? 1 : false;
        }
        const tells = (field) => field.name === 'type' && choices(typeOf(field)).length === 1 && isConstant(choices(typeOf(field))[0]);
        return itemOf(type) ? [] : Object.fromEntries(type.getProperties()
            .filter((field) => !(field.flags & SymbolFlags.Optional) || tells(field)).map((field) => [field.name, least(typeOf(field))]));
    }

    const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
    const declared = Object.fromEntries(exported.map((symbol) => [symbol.name, checker.getDeclaredTypeOfSymbol(symbol)]));
    return { declared, choices, isText, isConstant, itemOf, typeOf, least };
}
