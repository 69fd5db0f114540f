// SPDX-License-Identifier: Apache-2.0
// Debian's Squid on loopback. It wants a login, allows only CONNECT, and resolves only the names that a test gives it.
import { chmodSync, copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts, root, temporary } from './place.mjs';
import { Program, run } from './process.mjs';

const command = [join(root, 'build/tools/squid'), '/']
    .flatMap((prefix) => ['squid', 'squid-gnutls'].map((name) => join(prefix, 'usr/sbin', name))).find((path) => existsSync(path));

/** For a test's `skip` option: false, or why it cannot run. */
export const skipWithoutSquid = command ? false : 'Squid is not installed (see tools/setup)';

/** `names` lead to loopback, and only `ports` are allowed. Returns the proxy's port. */
export async function startSquid(t, { user, password, names, ports }) {
    const dir = temporary(t);
    const [port] = await freePorts(1);
    const files = {
        'hosts': `127.0.0.1 ${names.join(' ')}\n`,
        'logins': `${user}:${(await run('openssl', ['passwd', '-apr1', password])).stdout}`,
        'squid.conf': `http_port 127.0.0.1:${port}
            auth_param basic program ${dir}/check-login ${dir}/logins
            acl known proxy_auth REQUIRED
            acl open_ports port ${ports.join(' ')}
            http_access deny !known
            http_access allow CONNECT open_ports
            http_access deny all
            hosts_file ${dir}/hosts
            dns_nameservers 127.0.0.1
            visible_hostname proxy.test
            error_directory ${dir}/empty
            icon_directory ${dir}/empty
            mime_table /dev/null
            unlinkd_program /bin/true
            logfile_daemon /bin/true
            cache_log /dev/null
            access_log none
            pid_filename none
            netdb_filename none
            pinger_enable off
            max_filedescriptors 1024
            shutdown_lifetime 0 seconds\n`,
    };
    Object.entries(files).forEach(([name, text]) => writeFileSync(join(dir, name), text));
    copyFileSync(join(command, '../../lib/squid/basic_ncsa_auth'), join(dir, 'check-login'));
    mkdirSync(join(dir, 'empty'));
    for (const name of ['.', 'empty', 'check-login', ...Object.keys(files)]) {
        chmodSync(join(dir, name), 0o755); // Under root, Squid becomes another user.
    }
    const squid = new Program(command, ['-N', '-d', '1', '-n', `test${process.pid}`, '-f', join(dir, 'squid.conf')], { cwd: dir });
    t.after(() => squid.end());
    await squid.waitLine(/Accepting HTTP Socket connections/);
    return port;
}
