#!/bin/bash
set -euo pipefail
# One read returns both the value and its revision.
old=$(etcdctl get report/7 -w json | jq -e '.kvs[0]')
revision=$(jq .mod_revision <<<"$old")
# Your "change" command turns the old text into the new text.
new=$(jq -j '.value // "" | @base64d' <<<"$old" | change)
quoted=$(jq -n --arg text "$new" '$text')

check="mod(\"report/7\") = \"$revision\""
write="put -- report/7 $quoted"
result=$(printf '%s\n\n%s\n\n\n' "$check" "$write" |
  etcdctl txn)
# FAILURE means a concurrent write. Read again and retry.
echo "$result"
[[ $result == SUCCESS* ]]
