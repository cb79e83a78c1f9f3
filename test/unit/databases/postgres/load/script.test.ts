// A dump on its way to psql, in pieces of any size: which lines are left out or tried first, and whether its end is there.
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { DumpScript, type ScriptOptions } from '../../../../../src/databases/postgres/load/script.ts';

const DUMP = `--
-- PostgreSQL database dump
--
\\restrict abc
-- Dumped from database version 17.6 (Debian 17.6-1)
CREATE FUNCTION f() RETURNS void AS $$
INSERT INTO t VALUES (1);
$$ LANGUAGE sql;
-- Data for Name: gone; Type: TABLE DATA; Schema: public; Owner: owner
COPY public.gone (id, name) FROM stdin;
1	; DROP TABLE kept;
2	\\\\.
\\.
-- Data for Name: kept; Type: TABLE DATA; Schema: public; Owner: owner
COPY public.kept (id, name) FROM stdin;
1	COPY public.gone (id) FROM stdin;
2	\\\\restrict
\\.
CREATE INDEX i ON kept (id);
-- PostgreSQL database dump complete
\\unrestrict abc
`;

async function send(dump: string, size: number, options?: ScriptOptions) {
  const bytes = Buffer.from(dump);
  const pieces = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size),
  );
  const script = new DumpScript(Readable.from(pieces, { objectMode: false }), options);
  const tried: string[] = [];
  let sent = '';
  async function* accepts(copy: Buffer): AsyncGenerator<Buffer, boolean> {
    tried.push(String(copy).trim());
    yield Buffer.alloc(0);
    return !copy.includes('gone');
  }
  for await (const piece of script.forPsql(accepts)) sent += String(piece);
  return { script, tried, sent: sent.trimEnd() };
}

const SIZES = [1, 2, 3, 7, 64, 100_000];

test.for(SIZES)('leaves out the rows that the server does not take, in pieces of %i bytes', async (size) => {
  const { script, tried, sent } = await send(DUMP, size);
  expect(tried).toEqual([
    'COPY public.gone (id, name) FROM stdin;',
    'COPY public.kept (id, name) FROM stdin;',
  ]);
  const expected = DUMP.replace(/COPY public\.gone \(id, name\)[^]*?\n\\\.\n/, '').replaceAll(
    /^\\(un)?restrict abc\n/gm,
    '',
  );
  expect(sent).toBe(expected.trimEnd());
  expect(script).toMatchObject({ version: '17.6', isComplete: true, connects: false });
});

test.for(SIZES)('takes lines of a dump with INSERT for text, in pieces of %i bytes', async (size) => {
  const text = `-- PostgreSQL database dump
-- Data for Name: notes; Type: TABLE DATA; Schema: public; Owner: owner
INSERT INTO notes VALUES (1, 'as in
COPY public.gone (id) FROM stdin;
');
-- PostgreSQL database dump complete`;
  const { script, tried, sent } = await send(text, size);
  expect([tried, sent, script.isComplete]).toEqual([[], text, true]);
});

test('reads the dump of a Windows machine', async () => {
  const { script, tried } = await send(DUMP.replaceAll('\n', '\r\n'), 50);
  expect([tried.length, script.isComplete]).toEqual([2, true]);
});

test.for([
  ['among the rows', '2\t\\\\restrict'],
  ['after them', 'CREATE INDEX'],
] as const)('sees that a dump ends %s', async ([, where]) => {
  const { script, sent } = await send(DUMP.slice(0, DUMP.indexOf(where)), 50);
  expect(script.isComplete).toBe(false);
  expect(sent).toMatch(/\n\\\.$/);
});

test('sees that the dump of a server ends after one of its databases', async () => {
  const cluster = `-- PostgreSQL database cluster dump\n\\connect shop\n${DUMP}`;
  expect((await send(cluster, 50)).script).toMatchObject({ isComplete: false, connects: true });
  const whole = `${cluster}-- PostgreSQL database cluster dump complete\n`;
  expect((await send(whole, 50)).script.isComplete).toBe(true);
});

test.for(SIZES)(
  'takes the dump of another program as it is, also one that quotes a dump, in pieces of %i bytes',
  async (size) => {
    const quoting = `INSERT INTO "issue" VALUES (1, 'How to restore this?\n${DUMP.slice(0, DUMP.indexOf('1\t;'))}');`;
    const { script, tried, sent } = await send(quoting, size);
    expect([tried, script.isComplete]).toEqual([[], true]);
    expect(sent).toBe(quoting);
  },
);

test.for(SIZES)(
  'grants memberships also where the grantor has no right to, in pieces of %i bytes',
  async (size) => {
    const grant = 'GRANT a TO "b; c" WITH INHERIT TRUE';
    const elsewhere = `-- Name: FUNCTION f\n${grant} GRANTED BY postgres;\n`;
    const { sent } = await send(
      `--\n-- Role memberships\n--\n\n${grant} GRANTED BY postgres;\n\n${elsewhere}`,
      size,
    );
    const either = `DO $grant$ BEGIN ${grant} GRANTED BY postgres; EXCEPTION WHEN insufficient_privilege THEN ${grant}; END $grant$;`;
    expect(sent).toBe(`--\n-- Role memberships\n--\n\n${either}\n\n${elsewhere}`.trimEnd());
  },
);

test.for(SIZES)('lets functions find others where it is told to, in pieces of %i bytes', async (size) => {
  const line = "SELECT pg_catalog.set_config('search_path', '', false);\n";
  const dump = DUMP.replace('CREATE FUNCTION', `${line}CREATE FUNCTION`).replaceAll(
    /^\\(un)?restrict abc\n/gm,
    '',
  );
  const kept = dump.replaceAll('gone', 'kept');
  expect((await send(kept, size)).sent).toBe(kept.trimEnd());
  expect((await send(kept, size, { hasSearchPath: true })).sent).toBe(kept.replace(line, '').trimEnd());
});

test.for([
  ['a whole dump', DUMP, true],
  ['rows that a script added', `${DUMP}INSERT INTO kept VALUES (3, 'c');\n`, false],
  ['pg_dump 7', '-- PostgreSQL database dump\n-- TOC entry 2 (OID 1724)\nCREATE TABLE t (id int);\n', false],
] as const)('knows whether a cut would show in %s', async ([, dump, showsEnd]) => {
  expect((await send(dump, 50)).script).toMatchObject({ isComplete: true, showsEnd });
});
