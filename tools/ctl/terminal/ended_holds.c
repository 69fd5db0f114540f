/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/ended_holds.h"

#include "tools/ctl/terminal/value.h"

static const char *sentence_of(const struct screen *s, yyjson_mut_val *answer)
{
    if (!value_is_set(answer, "holds") && admin_is_true(answer, "preview"))
        return "There is no unconfirmed hold to end";
    if (!value_is_set(answer, "holds"))
        return "No hold was ended. Leave out --confirm to see which holds are left";
    const char *noun = "holds";
    if (yyjson_mut_get_uint(yyjson_mut_obj_get(answer, "holds")) == 1)
        noun = "hold";
    const char *holds = screen_format(s, "%s unconfirmed %s of %s", value_text(s, answer, "holds"),
                                      noun, value_text(s, answer, "held"));
    const char *charged = value_text(s, answer, "charged");
    const char *released = value_text(s, answer, "released");
    if (!admin_is_true(answer, "preview"))
        return screen_format(s, "Ended %s: charged %s, released %s", holds, charged, released);
    return screen_format(s,
                         "This would end %s: charge %s, and release %s.\n"
                         "Nothing has changed yet. To do it, add this to the command:\n"
                         "--confirm %s",
                         holds, charged, released, admin_text_of(answer, "confirm").p);
}

void ended_holds_describe(struct ctl *c)
{
    const struct screen s = screen_open(c->doc);
    const char *sentence = sentence_of(&s, c->out);
    const struct proto_str notice = admin_text_of(c->out, "notice");
    yyjson_mut_obj_clear(c->out);
    out_text(c, c->out, "sentence", sentence);
    out_str(c, c->out, "notice", notice);
}
