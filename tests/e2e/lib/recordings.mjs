// SPDX-License-Identifier: Apache-2.0
// Recordings that FFmpeg encodes, seeded changes to their headers, and the length that FFmpeg decodes.
import { execFile, spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const skipWithoutFfmpeg = spawnSync('ffmpeg', ['-version']).status !== 0 && 'FFmpeg is not installed: run tools/setup --tests';

// FFmpeg may open only files, whatever a changed header names.
const ffmpeg = (...args) => promisify(execFile)('ffmpeg', ['-nostdin', '-v', 'quiet', '-protocol_whitelist', 'file,pipe', ...args],
    { encoding: 'buffer', maxBuffer: 1 << 28 });

export const SECONDS = 20;
const ENCODINGS = {
    'low.mp3': '-ar 22050 -b:a 8k',
    'usual.mp3': '-ar 44100 -b:a 64k',
    'pcm.wav': '-ar 8000',
    'alaw.wav': '-ar 8000 -c:a pcm_alaw',
    'wide.wav': '-ar 8000 -c:a pcm_s24le',
    'plain.flac': '-ar 8000',
    'one-frame.flac': '-ar 1000 -frame_size 20000',
    'odd.flac': '-ar 11111',
    'opus.ogg': '-ar 8000 -c:a libopus -b:a 6k -frame_duration 60',
    'vorbis.ogg': '-ar 8000 -c:a libvorbis',
    'opus.webm': '-ar 8000 -b:a 6k -frame_duration 60',
    'aac.m4a': '-ar 8000',
    'fragments.m4a': '-ar 8000 -movflags empty_moov -frag_duration 5000000',
    'opus.m4a': '-ar 8000 -c:a libopus -frame_duration 120 -strict -2 -f mp4',
    'indexed.m4a': '-ar 8000 -movflags dash+global_sidx+skip_trailer -frag_duration 5000000',
    'segments.m4a': '-ar 8000 -movflags dash -frag_duration 5000000',
    'bare.aac': '-ar 8000',
    'bare.latm': '-ar 8000 -c:a aac',
    'bare.ac3': '-ar 44100 -b:a 32k',
    'bare.eac3': '-ar 32000 -b:a 32k',
};

/** @returns {Promise<Record<string, Buffer>>} A beep and then silence, which takes few bytes, in each encoding. */
export async function encodeAll(dir) {
    await ffmpeg('-f', 'lavfi', '-i', `aevalsrc='lt(t,1)*sin(2000*t)/4':d=${SECONDS}`,
        ...Object.entries(ENCODINGS).flatMap(([name, options]) => [...options.split(' '), '-fflags', '+bitexact', join(dir, name)]));
    return Object.fromEntries(Object.keys(ENCODINGS).map((name) => [name, readFileSync(join(dir, name))]));
}

/** @returns {Promise<Buffer[]>} MP4 files of 2.5 seconds, whose clicks, tones and noise need every tool and codebook of AAC. */
export async function encodeLoudAac(dir) {
    const rates = [96000, 64000, 44100, 32000, 22050, 16000, 8000];
    const path = (rate) => join(dir, `loud-${rate}.m4a`);
    const sound = 'sin(3000*t*t)/3+random(0)*(lt(mod(t,0.4),0.02)/2+t/50)';
    await ffmpeg('-f', 'lavfi', '-i', `aevalsrc='${sound}|gt(t,1)*(${sound})':d=2.5`, ...rates.flatMap((rate, i) => ['-ar', `${rate}`, '-aac_coder', 'fast',
        '-ac', `${[1, 1, 2, 6, 2, 2, 1][i]}`, ...i % 2 ? ['-movflags', 'empty_moov+default_base_moof', '-frag_duration', '500000'] : [], path(rate)]));
    return rates.map((rate) => readFileSync(path(rate)));
}

/** Returns the seconds that FFmpeg decodes, up to `most`. Sound before an error counts. */
export async function decodedSeconds(path, bytes, most) {
    const RATE = 1000;
    writeFileSync(path, bytes);
    const { stdout } = await ffmpeg('-i', path, '-vn', '-ac', '1', '-ar', `${RATE}`, '-fs', `${most * RATE}`, '-f', 'u8', '-').catch((error) => error);
    rmSync(path);
    return stdout.length / RATE;
}

/** Returns ten bytes that begin an ID3 tag of that size. Version 255 does not exist. */
export const tagHead = (size, version = 3, flags = 0) => Buffer.from([...Buffer.from('ID3'), version, 0, flags, ...[21, 14, 7, 0].map((shift) => size >> shift & 127)]);

const placesOf = (bytes, pattern) => [...bytes.toString('latin1').matchAll(pattern)].map((match) => match.index);

/** A reader drops a page of Ogg whose checksum is wrong. */
function mendPages(bytes) {
    const pages = placesOf(bytes, /OggS/g).filter((at) => at + 27 < bytes.length);
    pages.forEach((at, i) => {
        let sum = 0;
        for (const byte of bytes.fill(0, at + 22, at + 26).subarray(at, pages[i + 1])) {
            sum ^= byte << 24;
            for (let bit = 0; bit < 8; bit++) {
                sum = sum << 1 ^ (sum < 0 ? 0x04c11db7 : 0);
            }
        }
        bytes.writeInt32LE(sum, at + 22);
    });
}

const HEADS = new RegExp('ID3|Info|fmt |data|fLaC|OggS|OpusHead|vorbis|\xff[\xe2-\xfb]|\x1f\x43\xb6\x75|\x16\x54\xae\x6b|A_OPUS|[*]\xd7\xb1'
    + '|mdhd|elst|mp4a|esds|dOps|st[st][zcsd]|stco|trex|tfhd|trun|sidx', 'g');

/**
 * Returns a copy with up to three changes near its headers.
 * @param {Buffer} original
 * @param {(below: number) => number} draw
 */
export function changed(original, draw) {
    let bytes = Buffer.from(original);
    const pick = (list) => list[draw(list.length)];
    for (let left = 1 + draw(3); left > 0; left--) {
        const all = placesOf(bytes, HEADS);
        const head = pick(pick([all, all.slice(0, 6)])) ?? 0;
        const at = Math.min(Math.max(head - 4 + draw(pick([12, 44])), 0), bytes.length - 1);
        const insert = (place, more) => Buffer.concat([bytes.subarray(0, place), more, bytes.subarray(place)]);
        const later = all.filter((place) => place > head);
        bytes = pick([
            () => bytes.fill(bytes[at] ^ 1 << draw(8), at, at + 1),
            () => bytes.fill(pick([0, 1, 2, 0x7f, 0xff, draw(256)]), at, at + 1),
            () => bytes.fill(pick([0, 0xff]), at, Math.min(at + pick([2, 4]), bytes.length)),
            () => insert(head, bytes.subarray(head, pick(later))),
            () => insert(pick([0, head]), tagHead((pick(later) ?? head) - pick([0, head]), pick([3, 4, 255]), pick([0, 0x10]))),
            // An element of WebM that is to be skipped covers what follows it.
            () => insert(head, Buffer.from([0xec, 0x40 | draw(16), draw(256)])),
        ])();
    }
    if (draw(4) > 0) {
        mendPages(bytes);
    }
    return bytes;
}

const hex = (text) => Buffer.from(text, 'hex');
const words = (...numbers) => hex(numbers.map((n) => n.toString(16).padStart(8, '0')).join(''));
const box = (type, ...parts) => Buffer.concat([words(8 + Buffer.concat(parts).length), Buffer.from(type), ...parts]);
const descriptor = (tag, ...parts) => Buffer.concat([Buffer.from([tag, Buffer.concat(parts).length]), ...parts]);
const decoder = (codec, config) => descriptor(4, hex(`${codec}15`.padEnd(26, '0')), descriptor(5, config));
const esds = (codec, config) => box('esds', words(0), descriptor(3, hex('000100'), decoder(codec, config)));

/** Returns an MP4 file with one sample. The boxes `inside` are in its sample entry, and those `behind` end its track. */
function oneSample(sample, { entry = 'mp4a', inside, behind = [], ticks = 1024, chunks = 1, sizes = box('stsz', words(0, sample.length, 1)) }) {
    const stbl = box('stbl', box('stsd', words(0, 1), box(entry, words(0, 1, 0, 0, 0x10010, 0, 8000 << 16), ...inside)),
        box('stts', words(0, 1, 1, ticks)), box('stsc', words(0, 1, 1, 1, 1)), sizes,
        box('stco', words(0, chunks, ...Array(chunks).fill(24))));
    const mdia = box('mdia', box('mdhd', words(0, 0, 0, 8000, 1024, 0)), box('hdlr', words(0, 0), Buffer.from('soun'), words(0, 0, 0)), box('minf', stbl));
    return Buffer.concat([box('ftyp', Buffer.from('M4A '), words(0)), box('mdat', sample), box('moov', box('trak', mdia, ...behind))]);
}

/**
 * Returns MP4 files that last far longer than their tables say.
 * @param {Buffer} flac A file with one long frame.
 */
export function packed(flac) {
    const aac = esds('40', hex('1588'));
    const silence = (frame) => hex(frame.repeat(SECONDS * 8));
    const [info, frames] = [flac.subarray(8, 42), flac.subarray(flac.indexOf(hex('fff8'), 42))];
    const other = esds('c1', info);
    // The flag 0x40 announces a URL, here of 4 bytes. A reader that ignores the flag takes it for the decoder's descriptor.
    const decoy = box('esds', words(0), descriptor(3, hex('000140'), hex('04004015000400'), hex('c1150000000000000502158800'), hex('0522'), info));
    return {
        'mono.m4a': oneSample(silence('01182007'), { inside: [aac] }),
        'stereo.m4a': oneSample(silence('211004608c1c'), { inside: [esds('40', hex('1590'))] }),
        // Frames with a band, with a fill element, with short windows, and with a header that lowers the rate.
        'band.m4a': oneSample(silence('011820802380'), { inside: [aac] }),
        'filled.m4a': oneSample(silence('c00230400e'), { inside: [aac] }),
        'short-windows.m4a': oneSample(silence('011881fc70'), { inside: [aac] }),
        'slower-by-adts.m4a': oneSample(silence('fff16c40019ffcc00230400e'), { inside: [esds('40', hex('1188'))] }),
        'same-bytes.m4a': oneSample(silence('c00230400e'), { inside: [aac], chunks: 4, sizes: box('stsz', words(0, SECONDS * 40, 4)),
            behind: [box('free', Buffer.alloc(SECONDS * 160))] }),
        'second-codec.m4a': oneSample(frames, { inside: [aac, other] }),
        'not-opus.m4a': oneSample(frames, { entry: 'Opus', inside: [other] }),
        'late-codec.m4a': oneSample(frames, { inside: [aac], behind: [other] }),
        'codec-in-tags.m4a': oneSample(frames, { inside: [aac], behind: [box('udta', other)] }),
        'codec-in-meta.m4a': oneSample(frames, { inside: [aac], behind: [box('meta', words(0), box('hdlr', words(0, 0, 0, 0, 0, 0)), other)] }),
        'codec-behind-url.m4a': oneSample(frames, { inside: [decoy] }),
        // The table ends before its sizes, so the next box gives them. All samples are the same bytes.
        'short-table.m4a': oneSample(hex('01182007'.repeat(16)), { inside: [aac], chunks: 16,
            sizes: Buffer.concat([box('stsz', words(0, 0, 16)), words(...Array(16).fill(64))]) }),
        'chunks.m4a': oneSample(hex('01182007'), { inside: [aac], ticks: 1, chunks: SECONDS * 8 }),
    };
}

/** Returns a fragment with one sample of so many silent frames. */
function fragment(frames) {
    const moof = (offset) => box('moof', box('traf', box('tfhd', words(0x20000, 1)), box('trun', words(0x301, 1, offset, 1024, 4 * frames))));
    return Buffer.concat([moof(moof(0).length + 8), box('mdat', hex('01182007'.repeat(frames)))]);
}

/**
 * Returns MP4 files with an unusual index. Those that are `hiding` have a fragment that FFmpeg finds only when it seeks.
 * @param {Buffer} indexed A file with a box "sidx".
 */
export function indexedFiles(indexed) {
    const head = indexed.subarray(0, indexed.indexOf('sidx') - 4);
    const sidx = (sizes) => box('sidx', words(0, 1, 8000, 0, 0, sizes.length, ...sizes.flatMap((size) => [size, 1024, 0])));
    const [short, long, gap] = [fragment(1), fragment(SECONDS * 8), box('free')];
    const file = (sizes, ...rest) => Buffer.concat([head, sidx(sizes), ...rest]);
    return {
        hiding: {
            'skipped.m4a': file([short.length + 8, long.length], short, box('free', long)),
            'behind-gap.m4a': file([short.length, 16, long.length], short, gap, box('free', long)),
            'inner-index.m4a': Buffer.concat([head, box('udta', sidx([short.length + 8, long.length])), short, box('free', long)]),
        },
        inOrder: { 'gaps.m4a': file([short.length, 8, 8, 8, long.length], short, gap, gap, gap, long) },
    };
}

/**
 * Returns files that have sound where a reader expects none, or that play their sound twice.
 * @param {Record<string, Buffer>} all The result of encodeAll.
 * @param {Buffer} sound A bare stream that is longer than those files.
 */
export function disguised(all, sound) {
    const insert = (bytes, at, ...more) => Buffer.concat([bytes.subarray(0, at), ...more, bytes.subarray(at)]);
    const wav = all['alaw.wav'].subarray(0, 1000), even = sound.subarray(0, sound.length & ~1);
    const edits = box('edts', box('elst', words(0, 2, 1e6, 0, 0x10000, 1e6, 0, 0x10000)));
    const m4a = all['aac.m4a'], place = m4a.indexOf('edts') - 4, old = m4a.readUInt32BE(place);
    const twice = Buffer.concat([m4a.subarray(0, place), edits, m4a.subarray(place + old)]);
    for (const at of ['moov', 'trak'].map((type) => twice.indexOf(type) - 4)) {
        twice.writeUInt32BE(twice.readUInt32BE(at) + edits.length - old, at);
    }
    return {
        'tag.mp3': Buffer.concat([tagHead(sound.length), sound, all['low.mp3']]),
        'junk.wav': insert(wav, 12, Buffer.from('JUNK'), words(even.length).reverse(), even),
        'list.wav': insert(wav, wav.indexOf('data'), Buffer.from('LIST'), words(even.length).reverse(), even),
        'padding.flac': insert(all['plain.flac'], 42, words(1 << 24 | sound.length), sound),
        'void.webm': Buffer.concat([all['opus.webm'], hex('ec'), words(1 << 28 | sound.length), sound]),
        'free.m4a': Buffer.concat([m4a, box('free', sound)]),
        'twice.m4a': twice,
    };
}
