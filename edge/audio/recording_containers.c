/* SPDX-License-Identifier: Apache-2.0
 * The length of formats whose frames stand in a container: Ogg, WebM and MP4. A file may end early,
 * as a recording does that was interrupted.
 */
#include "edge/audio/mp4_samples.h"
#include "edge/audio/recording_formats.h"

enum { OPUS_RATE = 48000, OPUS_PACKET_MAX = 5760 /* samples */ };

/* RFC 6716, section 3.1. */
static uint64_t opus_samples(struct edge_bytes packet)
{
    static const uint16_t silk[] = {480, 960, 1920, 2880};
    const uint64_t toc = edge_bytes_big(packet, 0, 1), config = toc >> 3, code = toc & 3;
    const uint64_t each = config < 12   ? silk[config % 4]
                          : config < 16 ? 480u << config % 2
                                        : 120u << config % 4;
    const uint64_t frames = code == 0 ? 1 : code < 3 ? 2 : edge_bytes_big(packet, 1, 1) & 0x3f;
    return packet.n > 0 && frames > 0 ? MIN(frames * each, OPUS_PACKET_MAX) : OPUS_PACKET_MAX;
}

/* ---- Ogg (RFC 3533) ---- */

enum { OGG_HEAD = 27, OGG_CONTINUES = 1, OGG_BEGINS = 2, OGG_FULL = 255 };

struct ogg {
    uint64_t rate;
    uint64_t block;   /* the most samples of a Vorbis packet; 0: it is Opus */
    unsigned headers; /* packets that are still to come before the sound */
    bool open;        /* a packet goes on in the next segment */
    uint64_t samples;
    size_t comment; /* The bytes of the second packet, which may have a picture. */
    bool in_comment;
    bool other_codec; /* A later packet names a codec. */
};

/* A reader drops a page with a wrong checksum. So any packet can be the first one that it sees. */
static bool names_codec(struct edge_bytes packet)
{
    static const char *const marks[] = {"OpusHead", "\001vorbis", "\177FLAC",  "fLaC",
                                        "Speex   ", "CELT    ",   "\001audio", "\001Direct"};
    for (size_t i = 0; i < sizeof marks / sizeof *marks; i++)
        if (edge_bytes_are(packet, 0, marks[i]))
            return true;
    return false;
}

static bool read_codec(struct ogg *o, struct edge_bytes packet)
{
    if (edge_bytes_are(packet, 0, "OpusHead"))
        *o = (struct ogg){.rate = OPUS_RATE, .headers = 2};
    else if (edge_bytes_are(packet, 0, "\x01vorbis"))
        *o = (struct ogg){.rate = edge_bytes_little(packet, 12, 4),
                          .block = MAX((1u << (edge_bytes_big(packet, 28, 1) >> 4)) / 2, 1),
                          .headers = 3};
    return o->rate > 0;
}

/* Returns the size of the page's body. */
static size_t read_packets(struct ogg *o, struct edge_bytes sizes, struct edge_bytes body)
{
    size_t at = 0;
    for (size_t i = 0; i < sizes.n; at += sizes.p[i++]) {
        const bool begins = !o->open;
        const unsigned all = o->block > 0 ? 3 : 2;
        o->open = sizes.p[i] == OGG_FULL;
        o->other_codec |= begins && o->headers < all && names_codec(edge_bytes_from(body, at));
        o->in_comment = begins ? o->headers == all - 1 : o->in_comment;
        o->comment += o->in_comment ? sizes.p[i] : 0;
        if (begins && o->headers > 0)
            o->headers--;
        else if (begins && at < body.n)
            o->samples +=
                o->block > 0 ? o->block : opus_samples(edge_bytes_at(body, at, sizes.p[i]));
    }
    return at;
}

/* One stream only. A reader that finds a wrong checksum searches for a page inside that one. */
int64_t edge_ogg_us(struct edge_bytes file, int64_t *most_us)
{
    struct ogg o = {0};
    uint64_t told = 0, parts = 0;
    for (struct edge_bytes page = file; page.n >= OGG_HEAD;) {
        const uint8_t flags = page.p[5];
        const uint64_t granule = edge_bytes_little(page, 6, 8);
        const struct edge_bytes sizes = edge_bytes_at(page, OGG_HEAD, page.p[OGG_HEAD - 1]);
        const struct edge_bytes body = edge_bytes_from(page, OGG_HEAD + sizes.n);
        if (!edge_bytes_are(page, 0, "OggS") || memcmp(page.p + 14, file.p + 14, 4) != 0 ||
            (page.p == file.p ? !read_codec(&o, body) : (flags & OGG_BEGINS) != 0))
            return EDGE_NO_LENGTH;
        parts += 1 + sizes.n;
        if (parts > EDGE_RECORDING_PARTS_MAX)
            return EDGE_NO_LENGTH;
        o.open = o.open && (flags & OGG_CONTINUES) != 0;
        const size_t n = OGG_HEAD + sizes.n + read_packets(&o, sizes, body);
        if (o.other_codec || memmem(page.p + 1, MIN(n, page.n) - 1, "OggS", sizeof "OggS") != NULL)
            return EDGE_NO_LENGTH;
        told = granule != UINT64_MAX ? MAX(told, granule) : told;
        page = edge_bytes_from(page, n);
    }
    const int64_t us = edge_ticks_us(MAX(o.samples, told), o.rate);
    *most_us = us + edge_skipped_us(o.comment);
    return us;
}

/* ---- WebM (RFC 9559) ---- */

enum {
    WEBM_SEGMENT = 0x18538067,
    WEBM_INFO = 0x1549a966,
    WEBM_SCALE = 0x2ad7b1,
    WEBM_TRACKS = 0x1654ae6b,
    WEBM_TRACK = 0xae,
    WEBM_CODEC = 0x86,
    WEBM_ENCODINGS = 0x6d80,
    WEBM_CLUSTER = 0x1f43b675,
    WEBM_TIME = 0xe7,
    WEBM_GROUP = 0xa0,
    WEBM_BLOCK = 0xa1,
    WEBM_SIMPLE_BLOCK = 0xa3,
    WEBM_LACING = 0x06,
};

struct webm {
    uint64_t scale_ns, samples;
    uint64_t cluster, last; /* times, in units of scale_ns */
    size_t parts;
    bool opus, faulty;
};

/* The first bit that is set tells the size of a number. 0: it is not valid. */
static size_t number_size(struct edge_bytes b, size_t at)
{
    const unsigned first = (unsigned)edge_bytes_big(b, at, 1);
    return first > 0 ? (size_t)__builtin_clz(first) - 23 : 0;
}

static bool read_element(struct webm *w, uint64_t id, struct edge_bytes value)
{
    const uint64_t number = MIN(edge_bytes_big(value, 0, MIN(value.n, 8)), UINT32_MAX);
    const size_t track = number_size(value, 0);
    switch (id) {
    case WEBM_SCALE:
        w->scale_ns = number;
        return true;
    case WEBM_TIME:
        w->cluster = number;
        return true;
    case WEBM_CODEC:
        return w->opus = edge_bytes_are(value, 0, "A_OPUS");
    case WEBM_BLOCK:
    case WEBM_SIMPLE_BLOCK: { /* track, time in the cluster, flags, packet */
        const int16_t later = (int16_t)edge_bytes_big(value, track, 2);
        w->last = MAX(w->last, MIN(w->cluster + (uint64_t)MAX(later, 0), UINT32_MAX));
        w->samples += opus_samples(edge_bytes_from(value, track + 3));
        return (edge_bytes_big(value, track + 2, 1) & WEBM_LACING) == 0;
    }
    default:
        return id != WEBM_ENCODINGS;
    }
}

/* Browsers write segments and clusters without a size. So those are entered, and never left. Reads
 * up to the next cluster, or to a fault. */
static void read_elements(struct webm *w, struct edge_bytes b)
{
    for (const uint8_t *first = b.p; b.n > 0 && !w->faulty;) {
        const size_t id_size = number_size(b, 0), size_size = number_size(b, id_size);
        const uint64_t id = edge_bytes_big(b, 0, id_size);
        if (id_size == 0 || size_size == 0 || (id == WEBM_CLUSTER && b.p != first))
            break;
        const uint64_t size =
            edge_bytes_big(b, id_size, size_size) & ((UINT64_C(1) << 7 * size_size) - 1);
        b = edge_bytes_from(b, id_size + size_size);
        w->faulty = ++w->parts > EDGE_RECORDING_PARTS_MAX;
        if (id == WEBM_SEGMENT || id == WEBM_INFO || id == WEBM_TRACKS || id == WEBM_TRACK ||
            id == WEBM_CLUSTER || id == WEBM_GROUP)
            continue;
        w->faulty |= !read_element(w, id, edge_bytes_at(b, 0, size));
        b = edge_bytes_from(b, size);
    }
}

/* After a fault, a reader searches for the ID of a cluster or of the tracks. So each of these counts,
 * wherever it stands. */
int64_t edge_webm_us(struct edge_bytes file, int64_t *most_us)
{
    enum { SECOND_NS = 1000000000 };
    static const char *const ids[] = {"\x1f\x43\xb6\x75", "\x16\x54\xae\x6b"};
    struct webm w = {.scale_ns = 1000000};
    read_elements(&w, file);
    for (size_t i = 0; i < sizeof ids / sizeof *ids; i++)
        for (const uint8_t *p = file.p, *end = p + file.n;
             !w.faulty && (p = memmem(p + 1, (size_t)(end - p - 1), ids[i], 4)) != NULL;)
            read_elements(&w, (struct edge_bytes){p, (size_t)(end - p)});
    if (!w.opus || w.faulty)
        return EDGE_NO_LENGTH;
    *most_us = edge_skipped_us(file.n);
    return MAX(edge_ticks_us(w.samples, OPUS_RATE), edge_ticks_us(w.last * w.scale_ns, SECOND_NS));
}

/* ---- MP4 (ISO/IEC 14496-12) ---- */

enum { AAC_SAMPLES = 1024 };

struct mp4 {
    struct edge_mp4_samples track;
    uint64_t rate;
    uint64_t samples; /* of a frame, at most */
    bool repeated;    /* The edit list plays the track twice. */
    size_t parts;
    int64_t told_us;
    const uint8_t *end; /* of the file */
};

/* The content of a descriptor with that tag, and all behind it. Its size has 7 bits in each byte. */
static struct edge_bytes enter_descriptor(struct edge_bytes b, uint64_t tag)
{
    size_t at = 1;
    while (at < 4 && edge_bytes_big(b, at, 1) >= 0x80)
        at++;
    return edge_bytes_from(b, edge_bytes_big(b, 0, 1) == tag ? at + 1 : b.n);
}

/* The sample rate by the box "esds"; NULL: edge_aac_config does not take it. The container's
 * own rate does not count: a decoder takes that of the AudioSpecificConfig (ISO/IEC 14496-3). */
static const struct edge_aac_rate *read_aac(struct edge_bytes esds)
{
    enum { STREAM = 3, DECODER = 4, CONFIG = 5, AAC = 0x40 };
    const struct edge_bytes stream = enter_descriptor(edge_bytes_from(esds, 4), STREAM);
    if (edge_bytes_big(stream, 2, 1) >> 5 != 0) /* These flags announce more fields. */
        return NULL;
    const struct edge_bytes decoder = enter_descriptor(edge_bytes_from(stream, 3), DECODER);
    if (edge_bytes_big(decoder, 0, 1) != AAC)
        return NULL;
    return edge_aac_config(enter_descriptor(edge_bytes_from(decoder, 13), CONFIG));
}

/* One track with one codec. Chromium records Opus; each of its packets counts as the longest. */
static bool read_track(struct mp4 *m, struct edge_bytes stsd)
{
    const bool opus = edge_bytes_are(stsd, 12, "Opus");
    if (m->samples > 0 || edge_bytes_big(stsd, 4, 4) != 1)
        return false;
    m->rate = opus ? OPUS_RATE : 0;
    m->samples = opus ? OPUS_PACKET_MAX : AAC_SAMPLES;
    /* Readers disagree about the size of the entry if both it and the box have a version. */
    return (opus || edge_bytes_are(stsd, 12, "mp4a")) &&
           (edge_bytes_big(stsd, 0, 1) == 0 || edge_bytes_big(stsd, 24, 2) == 0);
}

/* types: names of four letters, with a space between them. */
static bool is_one_of(struct edge_bytes type, const char *types)
{
    for (size_t at = 0, n = strlen(types); at < n; at += 5)
        if (memcmp(type.p, types + at, 4) == 0)
            return true;
    return false;
}

/* Each of these boxes begins with a version and flags. */
static bool read_box(struct mp4 *m, struct edge_bytes type, struct edge_bytes b)
{
    const bool wide = edge_bytes_big(b, 0, 1) == 1;
    if (edge_bytes_are(type, 0, "stsd"))
        return read_track(m, b);
    if (edge_bytes_are(type, 0, "esds")) { /* A second one would replace the codec. */
        m->track.aac = read_aac(b);
        if (m->samples == 0 || m->rate > 0 || m->track.frames > 0 || m->track.aac == NULL)
            return false;
        m->rate = m->track.aac->hertz;
    }
    /* Recorders do not write a compact table, a compressed header, or the configuration of another
     * codec, which FFmpeg would give to this one. */
    if (is_one_of(type, "stz2 cmov glbl strf dfLa dvc1 avcC hvcC lhvC vvcC evcC av1C apvC"))
        return false;
    /* If all samples last one tick, FFmpeg takes their number from the chunks. */
    if (edge_bytes_are(type, 0, "stts"))
        return edge_bytes_big(b, 4, 4) != 1 ||
               ((b.n >= 16 || b.p + b.n == m->end) && edge_bytes_big(b, 12, 4) != 1);
    if (edge_bytes_are(type, 0, "elst")) { /* a pause and the track; more can repeat it */
        const bool pause = edge_bytes_big(b, wide ? 16 : 12, 4) == UINT32_MAX;
        m->repeated |= edge_bytes_big(b, 4, 4) == 2 && !pause;
        return edge_bytes_big(b, 4, 4) <= 2 && b.n <= (wide ? 48 : 32);
    }
    if (edge_bytes_are(type, 0, "mdhd")) {
        const uint64_t ticks = edge_bytes_big(b, wide ? 24 : 16, wide ? 8 : 4);
        if (ticks != UINT32_MAX && ticks != UINT64_MAX) /* these mean "not known" */
            m->told_us = edge_ticks_us(ticks, edge_bytes_big(b, wide ? 20 : 12, 4));
    }
    return edge_mp4_samples_box(&m->track, type, b);
}

/* The boxes inside this one. FFmpeg obeys a box in each of these places, also among the tags. */
static struct edge_bytes boxes_in(struct edge_bytes type, struct edge_bytes b)
{
    if (edge_bytes_are(type, 0, "stsd")) { /* They follow the fields of its entry. */
        const uint64_t version = edge_bytes_big(b, 24, 2);
        return edge_bytes_from(edge_bytes_at(b, 8, edge_bytes_big(b, 8, 4)), version == 1   ? 52
                                                                             : version == 2 ? 72
                                                                                            : 36);
    }
    for (size_t at = 0; edge_bytes_are(type, 0, "meta") && at < b.n; at += 4)
        if (edge_bytes_are(b, at + 4, "hdlr"))
            return edge_bytes_from(b, at);
    return edge_bytes_at(b, 0,
                         is_one_of(type, "moov trak edts mdia minf stbl moof traf mvex "
                                         "dinf tref udta ilst wave sinf schi iprp ipco")
                             ? b.n
                             : 0);
}

/* A reader that seeks goes where the index "sidx" points. Each such place must be the start of a box
 * in `rest`, which follows the index. Any other place can hide a fragment. */
static bool check_index(struct mp4 *m, struct edge_bytes sidx, struct edge_bytes rest)
{
    enum { LARGE = 1, ENTRY_BYTES = 12 };
    const size_t width = edge_bytes_big(sidx, 0, 1) == 0 ? 4 : 8, table = 16 + 2 * width;
    const uint64_t entries = edge_bytes_big(sidx, table - 2, 2);
    uint64_t place = edge_bytes_big(sidx, 12 + width, width), at = 0;
    if (place > UINT32_MAX || (rest.n > 0 && sidx.n < table + entries * ENTRY_BYTES))
        return false;
    for (uint64_t i = 0; i < entries && place < rest.n; i++) {
        while (at < place) {
            uint64_t size = edge_bytes_big(rest, at, 4);
            if (size == LARGE)
                size = edge_bytes_big(rest, at + 8, 8);
            if (size == 0 || size > place - at || ++m->parts > EDGE_RECORDING_PARTS_MAX)
                return false;
            at += size;
        }
        place += edge_bytes_big(sidx, table + i * ENTRY_BYTES, 4) & INT32_MAX;
    }
    return true;
}

/* A box ends with the one that contains it, whatever its size says. */
static bool read_boxes(struct mp4 *m, struct edge_bytes b, unsigned depth)
{
    enum { TO_END = 0, LARGE = 1, DEPTH_MAX = 10 };
    while (b.n >= 8) {
        const struct edge_bytes type = edge_bytes_at(b, 4, 4);
        uint64_t size = edge_bytes_big(b, 0, 4);
        const size_t head = size == LARGE ? 16 : 8;
        size = size == TO_END ? b.n : size == LARGE ? edge_bytes_big(b, 8, 8) : size;
        const struct edge_bytes inner = edge_bytes_at(b, head, size - head);
        if (size < head || ++m->parts > EDGE_RECORDING_PARTS_MAX || depth == DEPTH_MAX ||
            !read_box(m, type, inner) || !read_boxes(m, boxes_in(type, inner), depth + 1))
            return false;
        b = edge_bytes_from(b, size);
        if (edge_bytes_are(type, 0, "sidx") && (depth > 0 || !check_index(m, inner, b)))
            return false;
    }
    return true;
}

int64_t edge_mp4_us(struct edge_bytes file, int64_t *most_us)
{
    struct mp4 m = {.track.file = file, .end = file.p + file.n};
    if (!read_boxes(&m, file, 0) || !edge_mp4_samples_end(&m.track))
        return EDGE_NO_LENGTH;
    const int64_t us = MAX(edge_ticks_us(m.track.frames * m.samples, m.rate), m.told_us);
    const int64_t plays = m.repeated ? 2 : 1;
    *most_us = MAX(us, edge_skipped_us(file.n)) * plays;
    return us * plays;
}
