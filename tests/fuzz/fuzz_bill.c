/* SPDX-License-Identifier: Apache-2.0
 * Any text as a provider's export. It is refused with a cause, or its rows are within the bill's
 * days and have no negative count. The same file given twice adds no row. The text is also
 * read as a downloaded page and judged, as a list of keys, as a published outcome, and as an error
 * response. The message of an error is printable, and never contains the reporting key.
 */
#include "proto/base/typed.h"
#include "tests/fuzz/fuzz.h"
#include "tools/ctl/reconcile/judge.h"

#include <stdlib.h>

/* The number of rows; 0 also if it is refused. */
static size_t read_times(const char *text, unsigned times)
{
    struct bill b = {0};
    size_t n = 0;
    bool ok = true;
    for (unsigned i = 0; i < times && ok; i++)
        ok = bill_read(&b, "file", text);
    ok = ok && bill_finish(&b);
    FUZZ_HOLDS(ok || b.why[0] != '\0');
    const struct bill_row *rows = ok ? bill_rows(&b, &n) : NULL;
    for (size_t i = 0; i < n; i++) {
        FUZZ_HOLDS(rows[i].time_us >= b.since_us && rows[i].time_us < b.until_us);
        FUZZ_HOLDS(!rows[i].has_tokens || rows[i].model[0] != '\0');
        for (unsigned unit = 0; unit < PROTO_UNIT_request; unit++)
            FUZZ_HOLDS(rows[i].tokens[unit] >= 0 && rows[i].tokens[unit] <= BILL_TOKENS_MAX);
    }
    bill_close(&b);
    return n;
}

static void judge_rows(const struct bill *b)
{
    static const struct tally_ids ours = {{{"key_1", TALLY_FOR_EVER}}, 1}, none;
    struct tally_input in = {.ours = &ours, .accepted = &none};
    in.rows = bill_rows(b, &in.n_rows);
    const int day = (int)(in.rows[0].time_us / BILL_DAY_US);
    struct judge_verdict v = {.first = day - 1, .last = day + 1};
    in.charges = &(struct tally_charge){"gpt-x", day, day, day, true, JUDGE_NANOS, {9, 0, 9}, 0};
    in.n_charges = 1;
    FUZZ_HOLDS(judge_bill(&v, &in, &(struct correction_settings){0}, "openai"));
    FUZZ_HOLDS((v.state == DAILY_BILL_DIFFERS) == (v.agrees_through != v.last));
    judge_close(&v);
}

static void read_reply(struct proto_str reply)
{
    struct bill b = {0};
    struct base_buf entries = {0};
    char cursor[BILL_CURSOR_MAX];
    if (!bill_read_page(&b, "page", reply, cursor))
        FUZZ_HOLDS(b.why[0] != '\0');
    else if (b.rows.end > 0)
        judge_rows(&b);
    if (bill_read_list(&b, "list", reply, &entries, cursor))
        TALLY_EACH (bill_entry, e, entries)
            FUZZ_HOLDS(!strchr(e->id, '\033') && !strchr(e->name, '\033'));
    base_buf_close(&entries);
    bill_close(&b);
}

static void read_error(struct proto_str reply)
{
    char message[64];
    bill_read_error(reply, "sk-admin-Zm1vLw7tPe52", message, sizeof message);
    FUZZ_HOLDS(strstr(message, "Lw7tPe52") == NULL);
    for (const char *p = message; *p; p++)
        FUZZ_HOLDS(*p >= ' ' && *p <= '~');
}

static void read_outcome(const char *text)
{
    char line[PROTO_REASON_MAX + 1], again[PROTO_REASON_MAX + 1];
    struct daily_bill outcome = daily_bill_parse(text);
    daily_bill_print(&outcome, line);
    outcome = daily_bill_parse(line);
    daily_bill_print(&outcome, again);
    FUZZ_HOLDS(strcmp(line, again) == 0 && daily_date(outcome.agrees_through).text[0] != '\0');
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char why[BASE_TYPED_WHY];
    char *text = base_typed_value((const char *)data, size, NULL, why);
    FUZZ_HOLDS(!text || read_times(text, 1) == read_times(text, 2));
    const struct proto_str reply = {(const char *)data, (uint32_t)size};
    read_reply(reply);
    read_error(reply);
    read_outcome(text ? text : "");
    free(text);
    return 0;
}
