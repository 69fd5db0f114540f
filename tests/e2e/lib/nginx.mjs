// SPDX-License-Identifier: Apache-2.0
// Debian's nginx on loopback, which gives a plain HTTP server TLS and HTTP/2.
//
//   const { url, ca } = await startNginx(t, 'http://127.0.0.1:4000/v1');
//   // url: https://127.0.0.1:PORT/v1; ca: the file for `ca =` in [provider]
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { makeAuthority } from './authority.mjs';
import { freePorts, temporary } from './place.mjs';
import { Program } from './process.mjs';

/** HOLDFAST_NGINX names another one than the installed one. */
export const nginxCommand = process.env.HOLDFAST_NGINX ?? [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin']
    .map((folder) => join(folder, 'nginx')).find((path) => existsSync(path));

/** For a test's `skip` option: false, or why it cannot run. */
export const skipWithoutNginx = nginxCommand ? false : 'nginx is not installed (see tools/setup)';

// One process without a master: it keeps its user, and kill -9 leaves no worker behind.
// As root it gives its folders to `user`. A user namespace has no other user than root.
// `listen ... http2` is the only form that both 1.22 and 1.26 accept.
const configuration = ({ dir, port, origin, cert, key, protocols, directives }) => `
daemon off;
master_process off;
${process.getuid() === 0 ? 'user root;' : ''}
pid ${dir}/nginx.pid;
error_log stderr warn;
events { worker_connections 16384; }
http {
    ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${dir}/${kind};`).join('\n    ')}
    log_format calls '$connection $server_protocol $ssl_protocol $status';
    access_log ${dir}/access.log calls;
    client_max_body_size 0;
    client_body_buffer_size 1m;
    proxy_http_version 1.1;
    proxy_buffering off;
    proxy_read_timeout 1h;
    proxy_next_upstream off;
    ssl_protocols ${protocols};
    server {
        listen 127.0.0.1:${port} ssl http2 backlog=4096;
        ssl_certificate ${cert};
        ssl_certificate_key ${key};
        ${directives}
        location / { proxy_pass ${origin}; }
    }
}
`;

/**
 * Starts nginx in front of `upstream`, and ends it when the test t ends.
 * @param {string} upstream its path stays in the returned url
 * @param {{directives?: string, protocols?: string, authority?: object}} options directives: for the
 *   server block, such as "keepalive_timeout 1s;". authority: from makeAuthority, in place of a new one
 * @returns {Promise<{url: string, ca: string, port: number, program: Program, calls: Function}>}
 *   calls(): {connection, http, tls, status} of each request that has ended
 */
export async function startNginx(t, upstream, { directives = '', protocols = 'TLSv1.2 TLSv1.3', authority } = {}) {
    if (!nginxCommand) {
        throw new Error(skipWithoutNginx);
    }
    let program = null;
    t.after(() => program?.end());
    const dir = temporary(t, 'holdfast-nginx-');
    const { ca, cert, key } = authority ?? await makeAuthority(t);
    const [port] = await freePorts(1);
    const { origin, pathname } = new URL(upstream);
    writeFileSync(join(dir, 'nginx.conf'), configuration({ dir, port, origin, cert, key, protocols, directives }));
    program = new Program(nginxCommand, ['-p', dir, '-e', 'stderr', '-c', join(dir, 'nginx.conf')]);
    await program.waitFile(join(dir, 'nginx.pid')); // written after it listens
    const calls = () => readFileSync(join(dir, 'access.log'), 'utf8').split('\n').filter(Boolean).map((line) => {
        const [connection, http, tls, status] = line.split(' ');
        return { connection: Number(connection), http, tls, status: Number(status) };
    });
    return { url: `https://127.0.0.1:${port}${pathname.replace(/\/$/, '')}`, ca, port, program, calls };
}

/**
 * Starts nginx with a file of conf.d. The http block has what Debian's nginx.conf sets, but a read timeout of 200 ms
 * in place of nginx's 60 s.
 */
export async function startSite(t, text) {
    let nginx = null;
    t.after(() => nginx?.end());
    const dir = temporary(t, 'holdfast-nginx-');
    writeFileSync(join(dir, 'holdfast.conf'), text.replaceAll(/listen (\d+) /g, 'listen 127.0.0.1:$1 '));
    writeFileSync(join(dir, 'nginx.conf'), `daemon off; master_process off; pid ${dir}/nginx.pid; error_log stderr warn; events {}
        http {
            ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${dir}/${kind};`).join(' ')}
            access_log off; sendfile on; tcp_nopush on; gzip on; ssl_protocols TLSv1 TLSv1.1 TLSv1.2 TLSv1.3; proxy_read_timeout 200ms;
            include ${dir}/holdfast.conf;
        }`);
    nginx = new Program(nginxCommand, ['-p', dir, '-e', 'stderr', '-c', join(dir, 'nginx.conf')]);
    await nginx.waitFile(join(dir, 'nginx.pid'));
    return nginx;
}
