/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/guardrail_faults.h"

#include "proto/message/guardrail_chain.h"

static bool checks(const struct proto_guardrail_row *g, enum proto_detector detector)
{
    return (proto_guardrail_checks(g) >> detector & 1) != 0;
}

bool admin_guardrail_lacks_words(const struct proto_guardrail_row *g)
{
    struct proto_str list = g->word_list;
    return checks(g, PROTO_DETECTOR_words) && proto_words_next(&list).n == 0;
}

const char *admin_guardrail_fault(const struct proto_guardrail_put *put,
                                  const struct proto_guardrail_row *g)
{
    if (put->word_list.n > 0 && !checks(g, PROTO_DETECTOR_words))
        return "The word list does nothing until this guardrail flags, redacts or blocks words.";
    if (admin_guardrail_lacks_words(g))
        return "The check of words finds nothing without a word list.";
    if (put->moderate_answers && !checks(g, PROTO_DETECTOR_moderation))
        return "Moderating answers does nothing until this guardrail sets an action for "
               "moderation.";
    if (put->spare_examples && !checks(g, PROTO_DETECTOR_pii))
        return "Sparing examples does nothing until this guardrail sets an action for personal "
               "data.";
    return NULL;
}
