// An application whose database is a file: on the last night, its -wal file was left behind, and with it a third of the rows.
import { open, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { runDrills } from '../support/drills.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { expectVerdict } from '../../support/expected-finding.ts';

const COUNT = `import sqlite3
print(sqlite3.connect("/data/notes.sqlite").execute("SELECT count(*) FROM notes").fetchone()[0])`;

test('rows that all backups of the week had are missed in the first drill', needs('sqlite3'), async () => {
  await using shop = await Shop.open();
  const image = 'registry.example.com/shop/notes:1';
  await shop.writeImages({ names: [image], base: toolsRecipe });
  const notes = { image, command: ['sleep', 'infinity'], volumes: ['notes:/data'] };
  await shop.write('deploy/notes.yml', stringify({ services: { notes }, volumes: { notes: {} } }));
  for (let day = 9; day >= 0; day--) {
    const file = `srv/notes/notes-${day}.sqlite`;
    const at = daysAgo(day + 0.3);
    await shop.write(file, '');
    const last = day === 0 ? 100 : 150 - day;
    const rows = `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${last}) SELECT i FROM n`;
    const sql = `CREATE TABLE notes (id INTEGER); INSERT INTO notes ${rows};`;
    await execa('sqlite3', [join(shop.path, file), sql]);
    await utimes(join(shop.path, file), at, at);
  }
  const drill = await shop.writeDrill('notes', {
    stack: { notes: '../deploy/notes.yml' },
    from: { directory: '../srv/notes' },
    restore: {
      notes: { sqlite: '/notes-*.sqlite', at: '/data/notes.sqlite' },
      notes_notes: { empty: 'the database is all that it has' },
    },
    expect: [{ files: 'notes/notes.sqlite', 'at-least': 1 }],
  });
  const reports = await runDrills({ notes: drill });
  expectVerdict(reports.notes, 'not-recovered', {
    code: 'table-lost-rows',
    subject: 'notes',
    params: { table: 'notes', now: 100, before: 149 },
  });
});

test(
  'a database in a copied volume is loaded after the other files, and its damage shows',
  needs('sqlite3'),
  async () => {
    await using shop = await Shop.open();
    const image = 'registry.example.com/shop/notes:1';
    await shop.writeImages({ names: [image], base: toolsRecipe });
    const notes = { image, command: ['sleep', 'infinity'], volumes: ['data:/data'] };
    await shop.write('deploy/notes.yml', stringify({ services: { notes }, volumes: { data: {} } }));
    const drillOf = async (name: string) => {
      await shop.write(`srv/${name}/data/page.txt`, 'a page');
      const file = join(shop.path, `srv/${name}/data/notes.sqlite`);
      const rows =
        'WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000) SELECT i, hex(i) FROM n';
      await execa('sqlite3', [
        file,
        `CREATE TABLE notes (id INTEGER, text TEXT); INSERT INTO notes ${rows};`,
      ]);
      return shop.writeDrill(name, {
        stack: { notes: '../deploy/notes.yml' },
        from: { directory: `../srv/${name}` },
        restore: {
          notes: { sqlite: '/data/notes.sqlite', at: '/data/notes.sqlite' },
          data: { files: '/data' },
        },
        expect: [{ command: ['python3', '-c', COUNT], in: 'notes', 'at-least': 5000 }],
      });
    };
    const drills = { whole: await drillOf('whole'), damaged: await drillOf('damaged') };
    const file = await open(join(shop.path, 'srv/damaged/data/notes.sqlite'), 'r+');
    await file.write(Buffer.alloc(30_000, 7), 0, 30_000, 20_000);
    await file.close();
    const reports = await runDrills(drills);
    expect(reports.whole).toMatchObject({ verdict: 'recovered' });
    expect(reports.damaged).toMatchObject({
      verdict: 'not-recovered',
      reason: expect.stringMatching(/^notes\.sqlite: /) as string,
    });
  },
);
