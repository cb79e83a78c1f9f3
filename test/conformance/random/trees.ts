// Random directory trees, archived and extracted with tar.
import * as fc from 'fast-check';
import { awkwardText, type RandomCase } from './case.ts';

const name = awkwardText('\\\n\t*$🙂', 6);

const entry = fc.record({
  directories: fc.array(fc.constantFrom('a', 'a b', 'a.b', '.hidden', 'é'), { maxLength: 3 }),
  name,
  content: fc.uint8Array({ maxLength: 40 }),
  mode: fc.constantFrom('600', '640', '644', '755'),
  attribute: fc.option(fc.uint8Array({ minLength: 1, maxLength: 8 }), { freq: 2 }),
  hasAcl: fc.boolean(),
  link: fc.constantFrom('none', 'symlink', 'hard link'),
  time: fc.integer({ min: 0, max: 2 ** 32 }),
});
type Entry = typeof entry extends fc.Arbitrary<infer T> ? T : never;

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const escaped = (bytes: Uint8Array): string => hex(bytes).replace(/../g, '\\x$&');
const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
const directoryOf = ({ directories }: Entry): string => ['data', ...directories].join('/');
const pathOf = (one: Entry, index: number): string => quoted(`${directoryOf(one)}/${one.name}${index}`);

function create(one: Entry, index: number): string[] {
  const path = pathOf(one, index);
  return [
    `mkdir -p ${quoted(directoryOf(one))}; printf '${escaped(one.content)}' >${path}`,
    `chmod ${one.mode} ${path}; touch -d @${one.time}.123456789 ${path}`,
    ...(one.attribute ? [`setfattr -n user.tag -v 0x${hex(one.attribute)} ${path}`] : []),
    ...(one.hasAcl ? [`setfacl -m u:33:r ${path}`] : []),
    ...(one.link === 'symlink' ? [`ln -sr ${path} data/link${index}`] : []),
    ...(one.link === 'hard link' ? [`ln ${path} data/link${index}`] : []),
  ];
}

function mutationsOf(one: Entry, index: number): string[] {
  const path = pathOf(one, index);
  return [
    `rm ${path}`,
    `mv ${path} ${path}.old`,
    `printf '\\0' >>${path}`,
    `chown 0:0 ${path}`,
    `chmod u-r ${path}`,
    ...(one.content.length > 0 ? [`printf '${escaped(one.content.map((byte) => byte ^ 1))}' >${path}`] : []),
    ...(one.attribute
      ? [`setfattr -x user.tag ${path}`, `setfattr -n user.tag -v 0x${hex(one.attribute)}01 ${path}`]
      : []),
    ...(one.hasAcl ? [`setfacl -x u:33 ${path}`] : []),
    ...(one.link === 'symlink'
      ? [`ln -sfn elsewhere data/link${index}; chown -h 1000:1000 data/link${index}`]
      : []),
  ];
}

export const trees: fc.Arbitrary<RandomCase> = fc
  .record({
    entries: fc.array(entry, { minLength: 2, maxLength: 12 }),
    compression: fc.constantFrom('', '--gzip'),
    times: fc.constantFrom('', '--touch'),
  })
  .chain(({ entries, compression, times }) => {
    const trip = {
      seed: [...entries.flatMap(create), 'chown -hR 1000:1000 data'].join('\n'),
      backup: `tar --xattrs --acls ${compression} -C data -cf data.tar .`,
      restore: `tar --xattrs --acls ${times} -C data -xf data.tar`,
    };
    return fc.constantFrom(...entries.flatMap(mutationsOf)).map((mutation) => ({ trip, mutation }));
  });
