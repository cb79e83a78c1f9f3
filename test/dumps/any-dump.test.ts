// Dumps that need more than a server's defaults, dumps of unknown versions, and files with any name.
import { beforeAll, expect, test } from 'vitest';
import { openProject, outcome } from './support/project.ts';

const project = await openProject();

const ADMINER =
  '-- Adminer 4.8.1 PostgreSQL 17.2 dump\n\nCREATE TABLE "public"."tools" ("id" integer);\nINSERT INTO "tools" VALUES (1);\n';
const sqlite = (end: string): string =>
  `PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\nCREATE TABLE t(id);\nINSERT INTO t VALUES(1);\n${end}`;
const DUMPS = {
  'large.sql': `-- Server version: 11.8.2-MariaDB\nCREATE TABLE \`t\` (v longtext, d date);\nINSERT INTO \`t\` VALUES ('${'x'.repeat(20e6)}', NULL);\n`,
  'function.sql':
    "-- Server version: 8.4.5\nCREATE TABLE `t` (d date);\nINSERT INTO `t` VALUES ('0000-00-00');\nCREATE FUNCTION f() RETURNS int RETURN 1;\n",
  'whole.sql': `${ADMINER}\n-- 2026-12-20 03:04:05.678+00\n`,
  'cut.sql': ADMINER,
  'old.sql': "SET client_encoding = 'UTF8';\nCREATE TABLE t (at abstime);\nINSERT INTO t VALUES ('now');\n",
  'a*.sql': sqlite(''),
  'trigger.sql':
    'PRAGMA foreign_keys=OFF;\nCREATE TABLE t(id);\nINSERT INTO t VALUES(1);\nCREATE TRIGGER g AFTER INSERT ON t\nBEGIN SELECT 1; END;\n',
  'navicat.sql':
    '/*\nNavicat PGSQL Data Transfer\nTarget Server Type    : PGSQL\n*/\n\n-- Table structure\nDROP TABLE "public"."t";\nCREATE TABLE "public"."t" (id int4);\nINSERT INTO "public"."t" VALUES (1);\n',
};

beforeAll(async () => {
  for (const [name, text] of Object.entries(DUMPS)) await project.write(name, text);
  await project.write('ab.sql', sqlite('COMMIT;\n'));
  await project.write(
    'drills/mein büro.drill.yml',
    "from: { directory: .. }\nrestore: { db: { sqlite: /ab.sql } }\nunused: { '/*': other drills }\n",
  );
  await project.swarmDrill('run', ...Object.keys(DUMPS), 'mein büro');
});

test.for([
  ['large-dump', /^recovered: .*a cut between statements cannot be seen/],
  ['function-dump', /^recovered/],
  ['whole-dump', /^recovered: (?!.*cut)/],
  ['cut-dump', /^not-recovered: .*ends too early/],
  ['old-dump', /^inconclusive: .*does not exist.*states no version/],
  ['a-dump', /^not-recovered: .*ends too early/],
  ['trigger-dump', /^recovered: .*a cut between statements cannot be seen/],
  ['navicat-dump', /^recovered/],
  ['mein büro', /^recovered/],
] as const)('%s', async ([drill, verdict]) => {
  expect(outcome(await project.report(drill))).toMatch(verdict);
});

test('a dump on the command line has no tag, so that no rule expects it again', async () => {
  expect((await project.report('whole-dump')).tags).toEqual([]);
});
