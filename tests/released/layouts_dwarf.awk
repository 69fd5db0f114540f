# SPDX-License-Identifier: Apache-2.0
# Turns `readelf --debug-dump=info` into lines of layouts.txt.
#   structs   names, with spaces between them. Structs inside of these are listed, too
#   enums     a pattern of names; not_enums: a pattern of exceptions
# The file before readelf's output has the lines "grown STRUCT LEVEL SIZE_BEFORE", the newest first.

FNR == NR {
    if ($1 == "grown") {
        n = ++steps[$2]
        step_level[$2, n] = $3
        step_before[$2, n] = $4
    }
    next
}

/^ *<[0-9]+><[0-9a-f]+>:/ {
    split($1, part, /[<>]/)
    depth = part[2]
    id = "<0x" part[4] ">"
    tag[id] = $NF
    order[++entries] = id
    at_depth[depth] = id
    if (depth > 0 && $NF ~ /DW_TAG/) {
        parent = at_depth[depth - 1]
        child[parent, ++children[parent]] = id
    }
    next
}

$2 ~ /^DW_AT_/ {
    attribute = substr($2, 7)
    sub(/:$/, "", attribute)
    at[id, attribute] = $NF
}

function bytes(type,    n, i, range) {
    if ((type, "byte_size") in at)
        return at[type, "byte_size"]
    n = bytes(at[type, "type"])
    for (i = 1; tag[type] ~ /array_type/ && i <= children[type]; i++) {
        range = child[type, i]
        n *= (range, "upper_bound") in at ? at[range, "upper_bound"] + 1 : at[range, "count"]
    }
    return n
}

function print_member(owner, m,    first) {
    if (at[m, "name"] ~ /^(pad|unused)$/)
        return
    if (!((m, "bit_size") in at)) {
        print "member", owner, at[m, "name"], "at", at[m, "data_member_location"] + 0, "size",
            bytes(at[m, "type"])
        return
    }
    first = at[m, "data_bit_offset"]
    if ((m, "bit_offset") in at) # counted from the other end
        first = 8 * (at[m, "data_member_location"] + bytes(m)) - at[m, "bit_offset"] - at[m, "bit_size"]
    print "member", owner, at[m, "name"], "bit", first, "bits", at[m, "bit_size"]
}

function print_struct(s,    name, size, i, type) {
    name = at[s, "name"]
    if (listed[name]++)
        return
    size = bytes(s)
    for (i = 1; i <= steps[name]; i++) {
        print "struct", name, "size", size, "level", step_level[name, i]
        size = step_before[name, i]
    }
    print "struct", name, "size", size, "level", 1
    for (i = 1; i <= children[s]; i++)
        print_member(name, child[s, i])
    for (i = 1; i <= children[s]; i++) {
        for (type = child[s, i]; (type, "type") in at;)
            type = at[type, "type"]
        if (tag[type] ~ /structure_type/)
            print_struct(type)
    }
}

# Counts and masks change with each new value, so they are left out.
function print_enum(e,    i, v) {
    for (i = 1; i <= children[e]; i++) {
        v = child[e, i]
        if (at[v, "name"] !~ /_(COUNT|LAST|MAX|FLAGS|ACCOUNTS)$/)
            print "value", at[e, "name"], at[v, "const_value"], at[v, "name"]
    }
}

END {
    for (k = 1; k <= entries; k++) {
        id = order[k]
        if (!((id, "name") in at) || !children[id])
            continue
        if (tag[id] ~ /structure_type/ && index(" " structs " ", " " at[id, "name"] " "))
            print_struct(id)
        if (tag[id] ~ /enumeration_type/ && at[id, "name"] ~ enums && at[id, "name"] !~ not_enums &&
            !listed[at[id, "name"]]++)
            print_enum(id)
    }
}
