// SPDX-License-Identifier: Apache-2.0
// Other gateways in front of the same provider (--peers). tests/bench/peers installs them. Each has one worker,
// keeps its connections, logs no call, and has the certificate of Holdfast's edge.
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nginxCommand } from '../../e2e/lib/nginx.mjs';
import { freePorts, program, root, temporary } from '../../e2e/lib/place.mjs';
import { Program, run } from '../../e2e/lib/process.mjs';
import { LAST_RELEASE } from '../../released/releases.mjs';

/** The targets compare with Holdfast's last release. */
export const { commit: OLD, version: OLD_NAME } = LAST_RELEASE;
export const GATEWAYS = ['nginx', 'portkey', 'litellm'];
export const PEERS = [OLD, ...GATEWAYS];
export const RELAY = 'relay';
const START_MS = 180_000;

export const installed = (...path) => join(root, 'build/peers', ...path);

export const isInstalled = (name) => (name === 'nginx' ? Boolean(nginxCommand) : existsSync(installed(name, 'installed')));

function relay({ port, provider, tls }) {
    return {
        name: 'bare libcurl relay',
        note: "The relay shows the least work that an edge could do: it only forwards bytes, with the edge's HTTP server and libcurl",
        command: program('bench-relay'),
        args: [String(port), tls.cert, tls.key, `${provider.url}/v1/chat/completions`, tls.ca],
    };
}

async function nginx({ dir, port, provider, tls }) {
    const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((one) => `${one}_temp_path ${join(dir, one)};`);
    // No body and no answer goes through a file. Events are passed on as they come.
    writeFileSync(join(dir, 'nginx.conf'), `
daemon off;
master_process off;
user root; # of the user namespace
pid ${join(dir, 'nginx.pid')};
error_log stderr warn;
events { worker_connections 32768; }
http {
    access_log off;
    keepalive_requests 1000000000;
    keepalive_timeout 600s;
    client_max_body_size 32m;
    client_body_buffer_size 1m;
    ${paths.join('\n    ')}
    upstream provider {
        server ${new URL(provider.url).host};
        keepalive 256;
        keepalive_requests 1000000000;
        keepalive_timeout 600s;
    }
    server {
        listen 127.0.0.1:${port} ssl backlog=4096;
        ssl_certificate ${tls.cert};
        ssl_certificate_key ${tls.key};
        ssl_protocols TLSv1.2 TLSv1.3;
        location / {
            proxy_pass https://provider;
            proxy_http_version 1.1;
            proxy_set_header Connection "";
            proxy_buffering off;
            proxy_buffer_size 16k;
            proxy_buffers 8 16k;
            proxy_ssl_protocols TLSv1.2 TLSv1.3;
        }
    }
}
`);
    const [, version] = /nginx\/(\S+)/.exec((await run(nginxCommand, ['-v'])).stderr);
    return { name: `nginx ${version}`, command: nginxCommand, args: ['-c', join(dir, 'nginx.conf'), '-p', dir] };
}

async function portkey({ port, provider, tls }) {
    const node = installed('portkey/bin/node');
    const folder = installed('portkey/gateway/node_modules/@portkey-ai/gateway');
    const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    return {
        name: `Portkey ${version}`,
        note: `Portkey enforces no budget here. It runs on Node.js ${(await run(node, ['-p', 'process.versions.node'])).stdout.trim()}. `
            + 'It cannot serve TLS, so its clients use plain HTTP',
        scheme: 'http',
        command: node,
        args: ['--max-semi-space-size=64', join(folder, 'build/start-server.js'), `--port=${port}`, '--headless'],
        env: { NODE_ENV: 'production', NODE_EXTRA_CA_CERTS: tls.ca },
        headers: { 'x-portkey-provider': 'openai', 'x-portkey-custom-host': `${provider.url}/v1` },
        warmUpSeconds: 5, // for the compiler of Node.js
    };
}

function litellm({ dir, port, provider, tls, model }) {
    const version = readdirSync(installed('litellm/conda-meta')).map((file) => /^litellm-([\d.]+)-/.exec(file)?.[1]).find(Boolean);
    const key = 'sk-bench';
    writeFileSync(join(dir, 'config.yaml'), JSON.stringify({
        model_list: [{
            model_name: model,
            litellm_params: { model: `openai/${model}`, api_base: `${provider.url}/v1`, api_key: 'none',
                input_cost_per_token: 0.00015, output_cost_per_token: 0.0006 },
        }],
        general_settings: { master_key: key, disable_spend_logs: true },
        litellm_settings: { telemetry: false, turn_off_message_logging: true },
    }));
    writeFileSync(join(dir, 'log.json'), JSON.stringify({ version: 1, loggers: { 'uvicorn.access': { level: 'ERROR', propagate: false } } }));
    return {
        name: `LiteLLM ${version}`,
        note: 'LiteLLM has no database here, so it enforces no budget',
        command: installed('litellm/bin/litellm'),
        args: ['--config', join(dir, 'config.yaml'), '--host', '127.0.0.1', '--port', String(port), '--telemetry', 'False',
            '--num_workers', '1', '--keepalive_timeout', '600', '--log_config', join(dir, 'log.json'),
            '--ssl_certfile_path', tls.cert, '--ssl_keyfile_path', tls.key],
        env: { PYTHONPATH: installed('litellm/stubs'), SSL_CERT_FILE: tls.ca, HOME: dir,
            LITELLM_LOCAL_MODEL_COST_MAP: 'True', LITELLM_MODE: 'PRODUCTION', LITELLM_LOG: 'ERROR' },
        key,
        warmUpSeconds: 2, // it imports modules during its first calls
    };
}

/**
 * Starts the relay, nginx, portkey or litellm. Returns a target (calls.mjs).
 * @param {{provider: object, tls: {ca: string, cert: string, key: string}, model: string}} setting
 */
export async function startPeer(ctx, id, setting) {
    let gateway = null;
    ctx.t.after(() => gateway?.kill());
    const dir = temporary(ctx.t, `holdfast-bench-${id}-`);
    const [port] = await freePorts(1);
    const { command, args, env, scheme = 'https', ...peer } = await { relay, nginx, portkey, litellm }[id]({ ...setting, dir, port });
    gateway = new Program(command, args, { name: id, cwd: dir, env: { ...env, no_proxy: '*', NO_PROXY: '*' }, log: join(dir, `${id}.log`) });
    const url = `${scheme}://127.0.0.1:${port}`;
    await gateway.waitHttp(`${url}/health/liveliness`, { accept: () => true, deadlineMs: START_MS }); // any status: it listens
    return { id, url, ca: setting.tls.ca, key: 'none', pids: () => ({ gateway: gateway.pid, provider: setting.provider.pid }), ...peer };
}
