// SPDX-License-Identifier: Apache-2.0
// The real Ollama on a free port of loopback, with a tiny model that never stops by itself.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts, root, temporary } from './place.mjs';
import { Program, run } from './process.mjs';
import { reciter } from './reciter.mjs';

const command = join(root, 'build/tools/ollama/bin/ollama');

/** For a test's `skip` option: false, or why it cannot run. */
export const skipWithoutOllama = !existsSync(command)
    && 'Ollama is not installed: it comes from conda-forge, and tools/setup --tests needs micromamba, mamba or conda for that';

/**
 * Starts a server that runs one call at a time.
 * @param {string[]} models the names that it has for the model
 * @returns {Promise<{url: string, create: (model: string) => Promise<unknown>}>} its base URL, and a function that adds a name
 */
export async function startOllama(t, models) {
    let server = null;
    t.after(() => server?.end()); // SIGKILL would leave the process of its model behind.
    const dir = temporary(t, 'holdfast-ollama-');
    const [port] = await freePorts(1);
    const env = {
        HOME: dir, OLLAMA_MODELS: join(dir, 'models'), OLLAMA_HOST: `127.0.0.1:${port}`,
        OLLAMA_NO_CLOUD: '1', OLLAMA_NUM_PARALLEL: '1', OLLAMA_CONTEXT_LENGTH: '131072',
    };
    writeFileSync(join(dir, 'reciter.gguf'), reciter({ ends: false }));
    writeFileSync(join(dir, 'Modelfile'), 'FROM reciter.gguf\nPARAMETER num_thread 1\n');
    server = new Program(command, ['serve'], { env });
    await server.waitHttp(`http://127.0.0.1:${port}/api/version`);
    const create = (model) => run(command, ['create', model], { cwd: dir, env });
    for (const model of models) {
        await create(model);
    }
    return { url: `http://127.0.0.1:${port}/v1`, create };
}
