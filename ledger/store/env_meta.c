/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/env_meta.h"

#include "ledger/store/env_pages.h"
#include "ledger/store/files.h"

#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

_Static_assert(sizeof(size_t) == 8 && sizeof(struct env_meta) == 152,
               "env_pages.h has the layouts of a 64-bit LMDB");

#define META_MAGIC UINT32_C(0xBEEFC0DE)

enum { META_VERSION = 1, PAGE_META = 8, PAGE_BYTES_MIN = 256, PAGE_BYTES_MAX = 65536 };

/* The start of a file. A meta page that cannot be read is all zero. */
struct heads {
    struct env_file file; /* Its page_bytes is 0 if no meta page states a valid size. */
    struct env_meta meta[2];
    bool is_cut_short;
};

/* A flipped bit, and the meta page without it. */
struct flip {
    unsigned page;
    struct env_meta restored;
};

/* ---- reading ---- */

static bool read_meta(int fd, uint32_t offset, struct env_meta *out)
{
    if (pread(fd, out, sizeof *out, offset) == (ssize_t)sizeof *out)
        return true;
    memset(out, 0, sizeof *out);
    return false;
}

/* A flipped bit never turns a power of two into another one. The second meta page then tells. */
static uint32_t find_page_bytes(int fd, uint32_t stated)
{
    struct env_meta second;
    if (stated >= PAGE_BYTES_MIN && stated <= PAGE_BYTES_MAX && (stated & (stated - 1)) == 0)
        return stated;
    for (uint32_t size = PAGE_BYTES_MIN; size <= PAGE_BYTES_MAX; size *= 2)
        if (read_meta(fd, size, &second) && second.magic == META_MAGIC &&
            second.free.page_bytes == size)
            return size;
    return 0;
}

/* A writer lengthens the file before it writes a meta page, so the size is read after those. */
static int read_heads(int fd, struct heads *h)
{
    struct stat st;
    *h = (struct heads){.file.fd = fd};
    h->is_cut_short = !read_meta(fd, 0, &h->meta[0]);
    h->file.page_bytes = find_page_bytes(fd, h->meta[0].free.page_bytes);
    if (h->file.page_bytes == 0)
        return 0;
    (void)read_meta(fd, h->file.page_bytes, &h->meta[1]);
    if (fstat(fd, &st) != 0)
        return -errno;
    h->file.pages = (uint64_t)st.st_size / h->file.page_bytes;
    return 0;
}

/* ---- the two pages by themselves ---- */

static bool is_meta(const struct env_meta *meta, const struct env_file *file)
{
    return meta->magic == META_MAGIC && meta->version == META_VERSION && file->page_bytes != 0 &&
           meta->free.page_bytes == file->page_bytes;
}

/* Transaction N writes page N % 2 (mdb_env_write_meta). A new file has 0 in both. */
static bool are_consecutive(const struct env_meta meta[2])
{
    const uint64_t even = meta[0].txn_id, odd = meta[1].txn_id;
    if (even == 0 && odd == 0)
        return true;
    return even % 2 == 0 && (odd == even + 1 || odd + 1 == even);
}

static bool has_root(const struct env_tree *tree, const struct env_file *file)
{
    return tree->root == ENV_NO_PAGE || tree->root < file->pages;
}

/* NULL: none. */
static const char *plain_fault(const struct heads *h)
{
    if (h->is_cut_short)
        return "is cut short";
    if (!is_meta(&h->meta[0], &h->file))
        return "has no LMDB head";
    if (!is_meta(&h->meta[1], &h->file))
        return "has no second LMDB head";
    for (unsigned i = 0; i < 2; i++)
        if (!has_root(&h->meta[i].free, &h->file) || !has_root(&h->meta[i].main, &h->file))
            return "is cut short";
    if (!are_consecutive(h->meta))
        return "has meta pages of transactions that are not consecutive";
    return NULL;
}

/* ---- a page against its trees ---- */

static unsigned differing_bits(const struct env_meta *a, const struct env_meta *b)
{
    const uint8_t *x = (const uint8_t *)a, *y = (const uint8_t *)b;
    unsigned bits = 0;
    for (size_t i = 0; i < sizeof *a; i++)
        bits += (unsigned)__builtin_popcount(x[i] ^ y[i]);
    return bits;
}

/* Sets all fields that matter, given the two roots. LMDB ignores the rest, except for the size of
 * the map, which env_open does not depend on. */
static bool derive(const struct env_file *file, struct env_meta *meta)
{
    meta->head.flags |= PAGE_META;
    meta->magic = META_MAGIC;
    meta->version = META_VERSION;
    meta->free.page_bytes = file->page_bytes;
    meta->free.flags = MDB_INTEGERKEY;
    meta->main.flags = 0;
    return env_pages_describe(file, meta);
}

static bool explains(const struct env_file *file, const struct env_meta *found,
                     struct env_meta *guess)
{
    return derive(file, guess) && differing_bits(guess, found) == 1 &&
           env_pages_add_up(file, guess);
}

static bool restore_bit(const struct env_file *file, const struct env_meta *found,
                        struct env_meta *out)
{
    *out = *found;
    if (derive(file, out) && differing_bits(out, found) == 0)
        return false;
    *out = *found;
    if (explains(file, found, out))
        return true;
    for (unsigned bit = 0; bit < 64; bit++) {
        *out = *found;
        out->main.root ^= UINT64_C(1) << bit;
        if (explains(file, found, out))
            return true;
        *out = *found;
        out->free.root ^= UINT64_C(1) << bit;
        if (explains(file, found, out))
            return true;
    }
    return false;
}

static bool find_flip(const struct heads *h, struct flip *out)
{
    for (unsigned page = 0; page < 2; page++) {
        struct heads restored = *h;
        if (restore_bit(&h->file, &h->meta[page], &restored.meta[page]) &&
            !plain_fault(&restored)) {
            *out = (struct flip){page, restored.meta[page]};
            return true;
        }
    }
    return false;
}

/* ---- env_meta.h ---- */

static int name_flip(struct store_why *why, int rv, const char *path, const struct flip *flip)
{
    return store_why_set(why, rv, "%s has a flipped bit in meta page %u: damaged", path,
                         flip->page);
}

static int judge(const struct heads *h, const char *path, struct store_why *why)
{
    struct flip flip;
    if (find_flip(h, &flip))
        return name_flip(why, -EUCLEAN, path, &flip);
    if (h->meta[0].magic == META_MAGIC && h->meta[0].version > META_VERSION)
        return store_why_newer(why, path, h->meta[0].version, META_VERSION);
    const char *fault = plain_fault(h);
    if (fault)
        return store_why_set(why, -EUCLEAN, "%s %s: damaged", path, fault);
    return 0;
}

/* A writer reuses the pages of a transaction only after it has replaced that meta page. So a fault
 * counts only if both pages are unchanged afterwards. Otherwise the file has a writer, which has
 * checked it before. */
int env_meta_check(int fd, const char *path, struct store_why *why)
{
    struct heads before, after;
    struct store_why fault;
    int rv = read_heads(fd, &before);
    if (rv)
        return store_why_set(why, rv, "stat %s: %s", path, strerror(-rv));
    rv = judge(&before, path, &fault);
    if (rv == 0)
        return 0;
    if (read_heads(fd, &after) == 0 && (differing_bits(&before.meta[0], &after.meta[0]) > 0 ||
                                        differing_bits(&before.meta[1], &after.meta[1]) > 0))
        return 0;
    *why = fault;
    return rv;
}

/* The write changes one bit, so a power cut leaves either the damaged page or the restored one. */
static int write_restored(const char *path, const struct heads *h, const struct flip *flip,
                          struct store_why *why)
{
    const off_t offset = (off_t)flip->page * h->file.page_bytes;
    const int fd = open(path, O_WRONLY | O_CLOEXEC);
    int rv = 0;
    if (fd < 0 || pwrite(fd, &flip->restored, sizeof flip->restored, offset) < 0 ||
        fdatasync(fd) != 0)
        rv = store_why_set(why, -errno, "restore a flipped bit in %s: %s", path, strerror(errno));
    if (fd >= 0)
        (void)close(fd);
    return rv;
}

static int repair_one_page(const char *path, struct store_why *why)
{
    struct heads h;
    struct flip flip;
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return 0;
    const bool has_flip = read_heads(fd, &h) == 0 && find_flip(&h, &flip);
    (void)close(fd);
    if (!has_flip)
        return 0;
    const int rv = write_restored(path, &h, &flip, why);
    if (rv)
        return rv;
    return name_flip(why, 1, path, &flip);
}

/* A commit copies the counts of the newest meta page, so both pages can have the same flip. */
int env_meta_repair(const char *dir, struct store_why *why)
{
    char path[PATH_MAX];
    const int first = repair_one_page(files_path(dir, "data.mdb", path), why);
    if (first <= 0)
        return first;
    const int second = repair_one_page(path, why);
    return second < 0 ? second : first;
}
