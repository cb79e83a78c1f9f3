// Copies a case to where it is drilled, with its backup and the application.
import { cp, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFiles } from '../compose/support/projects.ts';
import type { Shop } from '../own-backup/support/shop.ts';
import type { Case, Mistake } from './cases.ts';

/** @returns the path of its drill */
export async function writeCase(shop: Shop, name: string, { backup }: Case, to = 'right'): Promise<string> {
  const folder = join(shop.path, to, name);
  await cp(join(import.meta.dirname, 'cases', name), folder, { recursive: true });
  await cp(join(import.meta.dirname, 'notes.py'), join(folder, 'notes.py'));
  await writeFiles(shop, join(to, 'backup', name), backup);
  return join(folder, `drills/${name}.drill.yml`);
}

/** @returns the path of its drill, which is called `<name>-wrong`, and the line that is to blame */
export async function writeMistaken(
  shop: Shop,
  name: string,
  one: Case,
  { file, right, wrong, blamed = wrong }: Mistake,
): Promise<{ readonly drill: string; readonly line: number }> {
  const copied = await writeCase(shop, name, one, 'wrong');
  const drill = copied.replace(/\.drill\.yml$/, '-wrong$&');
  await rename(copied, drill);
  const path = join(shop.path, 'wrong', name, file);
  const text = await readFile(path, 'utf8');
  const at = text.lastIndexOf(right);
  if (at < 0) throw new Error(`${name}: ${file} does not have ${right}`);
  const changed = text.slice(0, at) + wrong + text.slice(at + right.length);
  await writeFile(path, changed);
  return { drill, line: changed.slice(0, changed.lastIndexOf(blamed)).split('\n').length };
}
