// SPDX-License-Identifier: Apache-2.0
// Reads the types of the official SDKs with the TypeScript compiler.
import { join } from 'node:path';
import ts from 'typescript';

/**
 * Compiles a module, and returns the types that it exports as `declared`, with functions to examine them.
 * @param {string} source
 */
export function compileTypes(source) {
    const file = join(import.meta.dirname, 'requests-of-sdks.ts');
    const options = { strict: true, types: [], skipLibCheck: true, lib: ['lib.es2022.d.ts'], module: ts.ModuleKind.NodeNext };
    const host = ts.createCompilerHost(options);
    const { readFile } = host;
    host.readFile = (name) => (name === file ? source : readFile(name));
    const program = ts.createProgram([file], options, host);
    const checker = program.getTypeChecker();
    const { String: Text, Number: Figure, Null, Undefined, BooleanLike } = ts.TypeFlags;

    const choices = (type) => (type.isUnion() ? type.types : [type]).filter((one) => !(one.flags & (Null | Undefined)));
    const isText = (type) => (type.isIntersection() ? type.types : [type]).some((one) => one.flags & Text);
    const itemOf = (type) => checker.isArrayType(type) && checker.getTypeArguments(type)[0];
    const typeOf = (field) => checker.getTypeOfSymbol(field);

    // A small value has the required fields, and those that tell what an object is.
    function least(types) {
        const [type] = choices(types);
        if (type === undefined || type.isLiteral()) {
            return type?.value;
        }
        if (isText(type) || type.flags & (Figure | BooleanLike)) {
            return isText(type) ? 'x' : type.flags & Figure ? 1 : false;
        }
        const tells = (field) => field.name === 'type' && choices(typeOf(field)).length === 1 && choices(typeOf(field))[0].isLiteral();
        return itemOf(type) ? [] : Object.fromEntries(type.getProperties()
            .filter((field) => !(field.flags & ts.SymbolFlags.Optional) || tells(field)).map((field) => [field.name, least(typeOf(field))]));
    }

    const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
    const declared = Object.fromEntries(exported.map((symbol) => [symbol.name, checker.getDeclaredTypeOfSymbol(symbol)]));
    return { declared, choices, isText, itemOf, typeOf, least };
}
