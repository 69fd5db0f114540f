// SPDX-License-Identifier: Apache-2.0
// Builds the image with tools/package and tools/image, and unpacks it with umoci.
import { mkdirSync, readFileSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { program, root } from '../place.mjs';
import { run } from '../process.mjs';

const SLOW = { deadlineMs: 900_000 };
// What the image's scripts and these tests call. Debian's essential packages have all but curl.
const COMMANDS = `awk base64 basenc bash cat chmod cksum cp curl date env flock grep head install ls mkdir mv rm sed seq setpriv sh
    sha256sum sleep sync tar test touch tr true`.split(/\s+/);

const fileOf = (dir, ending) => join(dir, readdirSync(dir).find((name) => name.endsWith(ending)));

/** A base without a mirror: these commands of this machine, and the libraries of all programs. */
async function makeBase(place) {
    const dir = join(place, 'base');
    for (const folder of ['usr/bin', 'usr/lib', 'usr/lib64', 'dev', 'etc', 'var/lib/dpkg']) {
        mkdirSync(join(dir, folder), { recursive: true });
    }
    ['bin', 'lib', 'lib64'].forEach((name) => symlinkSync(`usr/${name}`, join(dir, name)));
    symlinkSync('/proc/self/fd', join(dir, 'dev/fd'));
    ['etc/passwd', 'etc/group', 'var/lib/dpkg/status'].forEach((name) => writeFileSync(join(dir, name), ''));
    const commands = COMMANDS.map((name) => `/usr/bin/${name}`);
    const { stdout } = await run('ldd', [...commands, ...['holdfastctl', 'holdfast-edge', 'holdfast-ledger'].map(program)]);
    const libraries = [...stdout.matchAll(/(\/\S+) \(0x/g)].map((found) => found[1].replace(/^\/lib/, '/usr/lib'))
        .filter((path) => !/lib(raft|llhttp|yyjson)/.test(path) || readFileSync('/etc/debian_version', 'utf8') >= '13');
    await run('cp', ['-L', '--parents', ...commands, ...new Set(libraries), '/etc/ssl/certs/ca-certificates.crt',
        '/etc/ld.so.cache', // for a GCC whose libraries are outside /usr/lib
        '/usr/share/zoneinfo/Europe/Amsterdam', dir]);
    await run('tar', ['-cf', `${dir}.tar`, '-C', dir, '.']);
    return `${dir}.tar`;
}

/** Returns the folder with its files. */
export async function buildImage(place) {
    const out = join(place, 'packages');
    const build = dirname(dirname(realpathSync(program('holdfastctl'))));
    await run(join(root, 'tools/package'), ['--from', build, '--out', out, '--without-migrate', '--no-install'], SLOW);
    await run(join(root, 'tools/image'), ['--deb', fileOf(out, '.deb'), '--out', out, '--base', await makeBase(place)], SLOW);
    return out;
}

/** rootfs is from the OCI archive. name and config are from the docker archive. */
export async function unpackImage(out, place) {
    const docker = fileOf(out, '.docker.tar');
    const [{ RepoTags: [tag] }] = (await run('tar', ['-xOf', docker, 'manifest.json'])).json;
    const name = tag.replace(/^[^/]+\/library\//, ''); // Docker takes both for the same name.
    const layout = join(place, 'layout');
    mkdirSync(layout);
    await run('tar', ['-xf', fileOf(out, '.oci.tar'), '-C', layout]);
    await run('umoci', ['raw', 'unpack', '--image', `${layout}:${name}`, join(place, 'rootfs')], SLOW);
    const { config } = (await run('skopeo', ['inspect', '--config', '--raw', `docker-archive:${docker}`], SLOW)).json;
    return { name, docker, rootfs: join(place, 'rootfs'), config };
}
