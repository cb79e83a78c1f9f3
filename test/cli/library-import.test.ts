// The library in a process of its user, which is none of this program's business.
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { ROOT } from '../support/program.ts';

/** Prints what the import has added to, or replaced in, the globals, their members, the modules of Node.js, and the process. */
const compareAround = (imports: string): string => `
import fs from 'node:fs';
import zlib from 'node:zlib';
const membersOf = (name, object) =>
  Reflect.ownKeys(Object(object)).map((key) => [name + '.' + String(key), Object.getOwnPropertyDescriptor(object, key).value]);
const names = Object.getOwnPropertyNames(globalThis).filter((name) => /^[A-Z]/.test(name) && globalThis[name]);
const look = () => new Map([
  ...names.flatMap((name) => [...membersOf(name, globalThis[name]), ...membersOf(name + '.prototype', globalThis[name].prototype)]),
  ...membersOf('globalThis', globalThis),
  ...membersOf('Iterator', Object.getPrototypeOf(Object.getPrototypeOf([].values()))),
  ...membersOf('fs', fs),
  ...membersOf('zlib', zlib),
  ...membersOf('env', process.env),
  ...process.eventNames().map((name) => ['listeners of ' + String(name), process.listenerCount(name)]),
  ['process.emit', process.emit],
]);
look();
const before = look();
${imports}
const after = look();
console.log(JSON.stringify([...new Set([...before.keys(), ...after.keys()])].filter((key) => before.has(key) !== after.has(key) || !Object.is(before.get(key), after.get(key)))));`;

async function changedBy(imports: string): Promise<unknown> {
  const args = ['--input-type=module', '-e', compareAround(imports)];
  const { stdout, stderr } = await execa(process.execPath, args, { cwd: ROOT });
  expect(stderr).toBe('');
  return (JSON.parse(stdout) as string[]).sort();
}

/** The copies of a library find each other there. */
const OF_LIBRARIES = ['__zod_globalConfig', '__zod_globalRegistry'];

test('importing it changes no global of JavaScript, no module of Node.js and no listener', async () => {
  const imports = ['index', 'workload', 'vitest'].map((entry) => `await import('./src/${entry}.ts');`);
  expect(await changedBy(imports.join('\n'))).toEqual(OF_LIBRARIES.map((name) => `globalThis.${name}`));
});

test('such changes would be seen', async () => {
  const changes = `Map.group = () => {}; zlib.createZip = () => {}; process.on('exit', () => {});`;
  expect(await changedBy(changes)).toEqual(['Map.group', 'listeners of exit', 'zlib.createZip']);
});
