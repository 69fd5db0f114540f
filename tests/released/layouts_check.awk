# SPDX-License-Identifier: Apache-2.0
# Compares layouts.txt (the first file) with the lines that hold today (the second file).
#   latest   the highest feature level of today's program

function fail(text) {
    print text
    failed = 1
}

# The message or struct that the line is a part of; "": none.
function owner() {
    return $1 ~ /^(message|field)$/ ? "message " $2 : $1 ~ /^(struct|member)$/ ? "struct " $2 : ""
}

/^(#|$)/ { next }

FNR == NR && $1 == "released" {
    level = $3 + 0
    released_lines = lines
    next
}

FNR == NR {
    line[++lines] = $0
    place[$0] = lines
    if (!(owner() in first_line))
        first_line[owner()] = lines
    next
}

{
    holds[$0] = 1
    if (!($0 in place))
        missing = missing $0 "\n"
    else if (place[$0] <= released_lines)
        next
    # A new message or struct begins with level 1. A new kind, field or table leads to it.
    is_new = owner() != "" && !(owner() in first_line && first_line[owner()] <= released_lines)
    if (latest <= level)
        fail("level " level " is released, so PROTO_LEVEL_LATEST must rise for: " $0)
    else if ($(NF - 1) == "level" && $NF <= level && !is_new)
        fail("needs a level above " level " (" how[$1] "): " $0)
}

BEGIN {
    how["field"] = "F(LEVEL, ...) before it"
    how["struct"] = "a row in CORE_GROWN"
    how["command"] = "in its row of PROTO_COMMANDS"
}

END {
    for (i = 1; i <= lines; i++)
        if (!(line[i] in holds))
            fail((i <= released_lines ? "released, and " : "") "no longer true: " line[i])
    if (missing != "")
        fail("add these lines at the end of tests/released/layouts.txt:\n" missing)
    exit failed
}
