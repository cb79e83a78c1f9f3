// CouchDB, from a file for each database: what `_all_docs?include_docs=true` answers, or what couchbackup writes.
import { posix } from 'node:path';
import type { DataStore } from '../data-store.ts';
import { called } from '../find-backups.ts';
import type { Tool } from '../tool.ts';

/** curl takes a password from a file. */
const ASK = `set -e
settings=$(mktemp)
printf '%s\\n' "$COUCH_LOGIN" >"$settings"
ask() {
  path=$1
  shift
  curl --silent --show-error --fail --config "$settings" --header 'Content-Type: application/json' "$@" "http://127.0.0.1:5984/$path"
}
ask _up >/dev/null`;

/** Prints a list of documents on each line. Both formats have a line for each row or list; only the first says where it ends. */
const TO_LISTS = String.raw`
{ sub(/\r$/, "") }
/^\[/ { print; next }
/^[{]"total_rows"/ { open = 1; next }
open && /^[]]/ { open = 0; next }
open && /^[{]"id"/ {
  at = index($0, ",\"doc\":{")
  if (!at) { problem = "has no documents: ask with include_docs=true"; exit }
  row = substr($0, at + 7); sub(/[}],?$/, "", row)
  printf "%s%s", (rows++ ? "," : "["), row
  if (rows == 500) { print "]"; rows = 0 }
  next
}
/./ && !/^[{]"(name|version)"/ { problem = "has none of the known formats"; exit }
END {
  if (open && !problem) problem = "ends too early"
  if (problem) { print "a file " problem >"/dev/stderr"; exit 1 }
  if (rows) print "]"
}`;

/** Without new revisions, the server answers with a list of what it has refused. */
const LOAD = `${ASK}
lists=$(mktemp)
load() {
  gzip -dcf "$1" | awk '${TO_LISTS}' >"$lists"
  ask "$2" --head >/dev/null 2>&1 || ask "$2" --request PUT >/dev/null
  while IFS= read -r list || [ -n "$list" ]; do
    refused=$(printf '{"new_edits":false,"docs":%s}' "$list" | ask "$2/_bulk_docs" --data-binary @-) || refused=all
    [ "$refused" = '[]' ] || { echo "the server refused documents" >&2; exit 1; }
  done <"$lists"
}
if [ -f "$BACKUP" ]; then load "$BACKUP" "$DATABASE"; else
  find "$BACKUP" -type f ! -name '*.log' | while IFS= read -r file; do load "$file" "$(basename "$file" | sed 's/[.].*//')"; done
fi`;

const COUNT = `${ASK}
ask _all_dbs | tr -d '[]"' | tr , '\\n' | sed '/^_/d; /^$/d; s,/,%2F,g; s,+,%2B,g' | while read -r name; do ask "$name"; done`;

/** `shop` of `shop-2026-12-24.json.gz`. */
const databaseOf = (path: string): string =>
  posix.basename(path).replace(/[-_.]?\d{4}-?\d\d-?\d\d.*|\..*/, '');

const BULK_DOCS: Tool = {
  name: 'curl',
  needs: 'running',
  async restore({ path, into, copy, run }) {
    await copy();
    await run({
      program: 'CouchDB',
      command: LOAD,
      env: { DATABASE: encodeURIComponent(into ?? databaseOf(path)) },
    });
  },
};

export const COUCHDB: DataStore = {
  name: 'CouchDB',
  images: /^couchdb$/,
  data: /couchdb\/data|^\/bitnami\/couchdb/,
  findBackups: (files, services) =>
    called(/couch[^/]*$/i)(files, services).filter(({ path }) =>
      // The files of the server itself are no dump.
      files.every((file) => !(file.path.startsWith(`${path}/`) && file.path.endsWith('.couch'))),
    ),
  writtenBy: 'couchbackup, or _all_docs?include_docs=true',
  mayBeCopied: true,
  tool: () => BULK_DOCS,
  databasesIn: async ({ path, into }) => [into ?? databaseOf(path)],
  notReady: /returned error: 503|Empty reply|Connection reset/,
  async login(container) {
    const [user, password] = [
      await container.setting('COUCHDB_USER'),
      await container.setting('COUCHDB_PASSWORD'),
    ];
    return { COUCH_LOGIN: password && `user = ${JSON.stringify(`${user || 'admin'}:${password}`)}` };
  },
  count: {
    command: COUNT,
    kind: 'tables',
    part: 'database',
    unit: 'documents',
    read: (printed) =>
      Object.fromEntries(
        printed
          .split('\n')
          .filter((line) => line.startsWith('{'))
          .map((line) => JSON.parse(line) as { readonly db_name: string; readonly doc_count: number })
          .map(({ db_name: name, doc_count: number }) => [name, number]),
      ),
  },
};
