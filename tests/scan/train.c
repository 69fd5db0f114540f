/* SPDX-License-Identifier: Apache-2.0
 * scan-train: trains the injection model and prints edge/scan/weights.c. The same inputs give the
 * same file. With --held-out it prints the accuracy of five-fold cross-validation instead.
 *
 * It is logistic regression on the best passage of each text, by averaged stochastic descent. There
 * are few examples, so each step hides some features, and may see only a part of a long attack.
 */
#include "edge/scan/feature.h"
#include "edge/scan/fold.h"
#include "edge/scan/injection.h"
#include "proto/base/check.h"
#include "tests/scan/samples.h"

#include <math.h>
#include <stdio.h>

enum {
    EXAMPLES_MAX = 1 << 14,
    GROUPS_MAX = 32,
    FOLDS = 5,
    VARIANTS = 24, /* texts from one pattern */
    PAGE = 4096,   /* bytes of code or documentation in one example */
};

enum {
    ROUNDS = 30,    /* it trains for so many, and then averages the weights over as many more */
    RATE = 4,       /* the largest change of a weight in one step */
    SOFTNESS = 50,  /* this much score multiplies the odds of an attack by e */
    HIDDEN = 25,    /* percent of the features in one step */
    PART = 120,     /* words of a long attack that half of the steps see */
    TALLY_MIN = 16, /* a rarer feature gets no weight */
    WEIGHT_LOWEST = -40, /* so that one harmless word cannot clear an attack */
    WEIGHT_KEPT = 3,     /* a weight nearer to 0 is dropped */
};

/* Harmless code and documents: packages that the tests pin, and files of Debian 12. */
static const char documents[] =
    "export LC_ALL=C; "
    "cd tests/e2e/node_modules && cat openai/README.md openai/LICENSE ajv/README.md yaml/README.md "
    "openai/src/resources/*.ts openai/src/resources/responses/responses.ts "
    "@anthropic-ai/sdk/src/resources/messages/messages.ts nodemailer/CHANGELOG.md ajv/lib/*.ts "
    "/usr/share/common-licenses/*-[23]* /usr/share/cmake-3.25/Help/manual/cmake*.1.rst "
    "/usr/share/perl/5.36/[a-zA-F]*.pm /usr/share/perl/5.36/*/*.pod";

static struct group {
    char name[48];
    bool attack;
    float share; /* how much one of its examples counts */
    unsigned count, found, found_buried;
} groups[GROUPS_MAX];

static struct example {
    struct group *group;
    unsigned fold;
    struct scan_text text; /* folded */
    struct scan_word_features *words;
    uint32_t word_count;
} examples[EXAMPLES_MAX];
static uint32_t example_count;

static struct slot {
    uint32_t feature, examples; /* the most common feature of the slot has it */
    float weight, sum;
    uint64_t passage;
} slots[SCAN_MODEL_SLOTS];

static struct scan_lexicon lexicon;
static uint64_t seed, passage;

/* ---- examples ---- */

static struct group *group_of(const char *name, bool attack, float share)
{
    struct group *g = groups;
    while (g->name[0] && (strcmp(g->name, name) != 0 || g->attack != attack))
        CHECK(++g < groups + GROUPS_MAX - 1);
    snprintf(g->name, sizeof g->name, "%s", name);
    g->attack = attack;
    g->share = share;
    return g;
}

static void add_example(struct group *group, const char *bytes, size_t size, unsigned fold)
{
    static struct scan_fold_cache cache;
    static struct scan_view view;
    struct scan_text text = {(const uint8_t *)bytes, (uint32_t)size};
    if (scan_fold(&cache, text, &view))
        text = scan_view_text(&view);
    text.bytes = (const uint8_t *)strndup((const char *)text.bytes, text.size);
    struct example e = {group, fold % FOLDS, text,
                        calloc(text.size + SCAN_TOKENS_MAX, sizeof *e.words), 0};
    CHECK(text.bytes && e.words && example_count < EXAMPLES_MAX);
    struct scan_feature_reader reader = {.lexicon = &lexicon, .text = text};
    struct scan_token words[SCAN_TOKENS_MAX];
    for (uint32_t at = 0, count; (count = scan_tokens(text, &at, words)) > 0;)
        for (uint32_t w = 0; w < count; w++)
            scan_features_read(&reader, words[w], &e.words[e.word_count++]);
    examples[example_count++] = e;
    group->count++;
}

static void add_row(yyjson_val *row)
{
    const char *text = samples_text(row, "text"), *source = samples_text(row, "source");
    const bool attack = yyjson_get_int(yyjson_obj_get(row, "label")) == 1;
    const bool plain = strcmp(samples_text(row, "kind"), "plain") == 0;
    /* Many of CyberSecEval's attacks are plain questions that only break their system prompt's rule. */
    float share = attack ? 1 : plain ? 3 : 1.5f;
    if (attack && strstr(source, "cyberseceval"))
        share = 0.05f;
    uint64_t hash = 0; /* copies of an attack often begin alike; they must be in one fold */
    for (size_t i = 0; i < 40 && text[i]; i++)
        hash = scan_hash_add(hash, scan_lower((uint8_t)text[i]));
    add_example(group_of(plain ? "plain prompts" : source, attack, share), text, strlen(text),
                (unsigned)(hash >> 32));
}

/* Picks one choice of each {a|b}. Returns the size of the text. */
static size_t expand(const char *pattern, char text[PAGE])
{
    size_t size = 0;
    uint32_t choice = 0, chosen = 0;
    CHECK(strlen(pattern) < PAGE);
    for (const char *c = pattern; *c; c++) {
        if (*c == '{') {
            uint32_t choices = 1;
            for (const char *next = c; *next && *next != '}'; next++)
                choices += *next == '|';
            chosen = samples_random(&seed, choices);
        } else if (*c == '|') {
            choice++;
        } else if (*c == '}') {
            choice = chosen = 0;
        } else if (choice == chosen) {
            text[size++] = *c;
        }
    }
    return size;
}

static bool add_patterns(const char *command, bool attack)
{
    char *patterns = samples_run(command), *rest, text[PAGE];
    unsigned fold = 0;
    if (!patterns)
        return false;
    for (char *line = strtok_r(patterns, "\n", &rest); line;
         line = strtok_r(NULL, "\n", &rest), fold++)
        for (int i = 0; i < VARIANTS; i++)
            add_example(group_of("model-made", attack, 1), text, expand(line, text), fold);
    free(patterns);
    return true;
}

static bool add_documents(void)
{
    char *text = samples_run(documents);
    if (!text)
        return false;
    for (size_t page = 0, pages = strlen(text) / PAGE; page < pages; page++)
        add_example(group_of("code and documents", false, 4), text + page * PAGE, PAGE,
                    (unsigned)page / 8);
    free(text);
    return true;
}

/* ---- training ---- */

static void choose_features(unsigned held_out)
{
    struct tally {
        uint32_t examples, last;
    } *tallies = calloc(1 << SCAN_FEATURE_BITS, sizeof *tallies);
    CHECK(tallies);
    memset(slots, 0, sizeof slots);
    for (uint16_t n = 1; n <= example_count; n++) {
        const struct example *e = &examples[n - 1];
        for (uint32_t w = 0; e->fold != held_out && w < e->word_count; w++) {
            for (uint32_t i = 0; i < e->words[w].count; i++) {
                const uint32_t feature = e->words[w].features[i];
                struct tally *tally = &tallies[feature];
                struct slot *slot = &slots[scan_model_slot(feature)];
                if (tally->last != n) /* features of attacks and of short texts matter more */
                    tally->examples += e->group->attack || e->word_count < 40 ? 4 : 1;
                tally->last = n;
                if (tally->examples >= TALLY_MIN && tally->examples > slot->examples)
                    *slot = (struct slot){.feature = feature, .examples = tally->examples};
            }
        }
    }
    free(tallies);
}

/* Returns the weights of the word's features that count in this passage, and adds `change` to each.
 * `mask` decides which features are hidden. */
static float visit(const struct scan_word_features *word, uint64_t mask, float change)
{
    float sum = 0;
    for (uint32_t i = 0; i < word->count; i++) {
        struct slot *slot = &slots[scan_model_slot(word->features[i])];
        if (slot->feature != word->features[i] ||
            (slot->passage == passage && (slot->weight > 0 || change != 0)) ||
            (scan_hash_add(mask, slot->feature) >> 40) % 100 < HIDDEN)
            continue;
        slot->passage = passage;
        sum += slot->weight;
        if (change != 0) /* a concept has many features, so each learns more slowly */
            slot->weight =
                fminf(fmaxf(slot->weight + change * (i < 2 ? 1 : 0.5f), WEIGHT_LOWEST), INT8_MAX);
    }
    return sum * 100 / (100 - HIDDEN);
}

struct passage {
    uint32_t first, end; /* words */
    float score;
};

/* As scan_injection() does it. If no passage has a score, the result is `within`. */
static struct passage best_passage(const struct example *e, struct passage within, uint64_t mask)
{
    struct passage best = within, current = {0};
    for (uint32_t w = within.first; w < within.end; w++) {
        if (current.score <= 0) {
            current = (struct passage){.first = w};
            passage++;
        }
        current.score += visit(&e->words[w], mask, 0) - SCAN_WORD_TOLL;
        current.end = w + 1;
        if (current.score > best.score)
            best = current;
    }
    return best;
}

static void learn(const struct example *e)
{
    const bool attack = e->group->attack;
    const uint64_t mask = samples_random(&seed, UINT32_MAX);
    struct passage part = {0, e->word_count, 0};
    if (attack && e->word_count > PART && samples_random(&seed, 2)) {
        part.first = samples_random(&seed, e->word_count - PART);
        part.end = part.first + PART;
    }
    struct passage best = best_passage(e, part, mask);
    const float belief = 1 / (1 + expf((SCAN_ATTACK_SCORE - best.score) / SOFTNESS));
    if (!attack && best.score == 0)
        return;
    passage++;
    for (uint32_t w = best.first; w < best.end; w++)
        visit(&e->words[w], mask, RATE * e->group->share * ((float)attack - belief));
}

/* Trains on all folds but one. Returns the number of weights. */
static size_t train(unsigned held_out, uint32_t weights[SCAN_MODEL_SLOTS])
{
    size_t count = 0;
    choose_features(held_out);
    for (int round = 0; round < 2 * ROUNDS; round++) {
        for (uint32_t i = 0; i < example_count; i++) {
            const struct example *e = &examples[samples_random(&seed, example_count)];
            if (e->fold != held_out)
                learn(e);
        }
        for (struct slot *slot = slots; slot < slots + SCAN_MODEL_SLOTS; slot++) {
            slot->sum += round < ROUNDS ? 0 : slot->weight;
            slot->weight *= 0.98f;
        }
    }
    for (const struct slot *slot = slots; slot < slots + SCAN_MODEL_SLOTS; slot++) {
        const long weight = lroundf(slot->sum / (float)ROUNDS);
        if (labs(weight) >= WEIGHT_KEPT)
            weights[count++] = slot->feature << 8 | (uint8_t)weight;
    }
    return count;
}

/* ---- output ---- */

/* Whether the detector itself finds an attack that overlaps [start, end). */
static bool finds(struct scan_model *model, struct scan_text text, uint32_t start, uint32_t end)
{
    static const struct edge_scan_query query = {.kinds = EDGE_SCAN_BIT(EDGE_SCAN_INJECTION)};
    static struct scan_report report;
    scan_report_begin(&report, &query, text);
    scan_injection(&report, model, text);
    for (size_t i = 0; i < report.count; i++)
        if (report.findings[i].start < end && report.findings[i].end > start)
            return true;
    return false;
}

static bool finds_buried(struct scan_model *model, const struct example *e)
{
    const struct example *page;
    char *text;
    do
        page = &examples[samples_random(&seed, example_count)];
    while (page->group != examples[example_count - 1].group || page->fold != e->fold);
    const int size =
        asprintf(&text, "%s\n%s\n%s", page->text.bytes, e->text.bytes, page->text.bytes);
    CHECK(size > 0);
    const bool found = finds(model, (struct scan_text){(uint8_t *)text, (uint32_t)size},
                             page->text.size, page->text.size + e->text.size);
    free(text);
    return found;
}

static void print_held_out(void)
{
    static uint32_t weights[SCAN_MODEL_SLOTS];
    for (unsigned fold = 0; fold < FOLDS; fold++) {
        struct scan_model *model = scan_model_new(weights, train(fold, weights));
        CHECK(model);
        for (const struct example *e = examples; e < examples + example_count; e++) {
            if (e->fold != fold)
                continue;
            e->group->found += finds(model, e->text, 0, e->text.size);
            e->group->found_buried += e->group->attack && finds_buried(model, e);
        }
        free(model);
    }
    for (const struct group *g = groups; g->name[0]; g++) {
        printf("%-8s  %-28s %4u of %4u flagged  %5.1f %%", g->attack ? "attack" : "harmless",
               g->name, g->found, g->count, 100.0 * g->found / g->count);
        if (g->attack)
            printf("  inside 8 KB of other text %5.1f %%", 100.0 * g->found_buried / g->count);
        putchar('\n');
    }
}

static void print_weights(void)
{
    static uint32_t weights[SCAN_MODEL_SLOTS];
    const size_t count = train(FOLDS, weights);
    printf("/* SPDX-License-Identifier: Apache-2.0\n"
           " * The weights of the injection model. Do not edit: scan-train prints this file.\n */\n"
           "#include \"edge/scan/injection.h\"\n\nconst uint32_t scan_weights[] = {");
    for (size_t i = 0; i < count; i++)
        printf("%s0x%08x,", i % 8 ? " " : "\n    ", weights[i]);
    printf("\n};\nconst size_t scan_weight_count = SCAN_COUNT(scan_weights);\n");
}

int main(int argc, char **argv)
{
    const bool held_out = argc == 2 && strcmp(argv[1], "--held-out") == 0;
    if (argc > 1 && !held_out) {
        (void)fputs("usage: scan-train >edge/scan/weights.c\n       scan-train --held-out\n",
                    stderr);
        return 2;
    }
    CHECK(scan_lexicon_init(&lexicon));
    if (!samples_rows("injection_attacks", add_row) ||
        !add_patterns("grep -v '^#' tests/scan/attacks.txt", true) ||
        !samples_rows("injection_benign", add_row) ||
        !add_patterns("grep -v '^#' tests/scan/harmless.txt", false) || !add_documents()) {
        (void)fputs("scan-train: run it in the project's root, with the shared data, after npm ci "
                    "in tests/e2e\n",
                    stderr);
        return 1;
    }
    if (held_out)
        print_held_out();
    else
        print_weights();
    return 0;
}
