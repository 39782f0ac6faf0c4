#!/bin/bash
set -euo pipefail
# One read returns both the value and its revision.
old=$(etcdctl get report/7 -w json | jq -e '.kvs[0]')
revision=$(jq .mod_revision <<<"$old")
# Your command "change" reads the old text and prints the new.
new=$(jq -j '.value // "" | @base64d' <<<"$old" | change)
quoted=$(jq -n --arg text "$new" '$text')

check="mod(\"report/7\") = \"$revision\""
write="put -- report/7 $quoted"
result=$(printf '%s\n\n%s\n\n\n' "$check" "$write" |
  etcdctl txn)
# FAILURE means that somebody else wrote. Read again.
echo "$result"
[[ $result == SUCCESS* ]]
