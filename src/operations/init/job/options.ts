// Splits the arguments of the programs that move a backup's data. An option that is not listed may change where the data ends up.
import { parseArgs } from 'node:util';
import type { Call } from '../../../support/shell/call.ts';

const COMPRESSORS =
  'c d f k l n q t v T= p= o= best fast force keep quiet rm rsyncable stdout test threads= ultra verbose';

/** The options that leave the destination as it is, or that its reader looks at. `=` marks those with a value. */
const KNOWN = {
  cp: 'a d f l n p r u v x H L P R archive dereference force link preserve recursive reflink sparse= update verbose',
  mv: 'f n u v force update verbose',
  rsync: `a c g h i l o p q r t u v x z A D E H L O P S W X e= f= acls archive bwlimit= checksum chmod= chown= compress delete delete-after
    delete-before delete-delay delete-during delete-excluded exclude= exclude-from= filter= force hard-links human-readable ignore-errors
    ignore-existing include= info= inplace link-dest= links log-file= mkpath numeric-ids one-file-system partial perms progress quiet
    recursive remove-source-files rsh= rsync-path= sparse stats timeout= times update verbose xattrs`,
  scp: 'p q r v B C O c= i= l= o= F= J= P=',
  aws: `acl= cli-connect-timeout= cli-read-timeout= content-type= delete endpoint= endpoint-url= exact-timestamps exclude= expected-size= include= metadata= only-show-errors
    profile= quiet recursive region= size-only sse= sse-kms-key-id= storage-class=`,
  s3cmd:
    'f q r v c= access_key= acl-private config= delete-removed exclude= force host= host-bucket= quiet recursive region= secret_key= storage-class=',
  rclone:
    'q v P bwlimit= checkers= checksum config= create-empty-src-dirs exclude= fast-list include= log-file= log-level= progress quiet retries= s3-no-check-bucket transfers= verbose',
  tar: `a c h j p v z J S f= C= I= X= acls auto-compress bzip2 create dereference directory= exclude= exclude-caches exclude-from= exclude-vcs
    file= gzip ignore-failed-read numeric-owner one-file-system preserve-permissions remove-files sparse use-compress-program= verbose
    warning= xattrs xattrs-include= xz zstd`,
  zip: 'q r v y x= P= quiet recurse-paths symlinks',
  restic: `q v x e= o= p= r= H= cache-dir= cleanup-cache compression= exclude= exclude-caches exclude-file= exclude-if-present=
    exclude-larger-than= group-by= host= iexclude= json limit-upload= one-file-system option= password-command= password-file= quiet repo=
    retry-lock= skip-if-unchanged stdin stdin-filename= stdin-from-command tag= verbose`,
  borg: `p s v x e= C= comment= compression= content-from-command exclude= exclude-caches exclude-from= exclude-if-present= filter= info json
    list lock-wait= numeric-ids one-file-system progress remote-path= rsh= show-rc stats stdin-name= verbose`,
  gzip: COMPRESSORS,
  pigz: COMPRESSORS,
  zstd: COMPRESSORS,
  xz: COMPRESSORS,
  bzip2: COMPRESSORS,
  gpg: `c e q o= r= batch cipher-algo= compress-algo= encrypt homedir= output= passphrase= passphrase-fd= passphrase-file= pinentry-mode=
    quiet recipient= recipient-file= symmetric trust-model= yes`,
  age: 'a e p i= o= r= R= armor encrypt output= passphrase recipient= recipients-file=',
} satisfies Record<string, string>;

export interface Arguments {
  /** In their order. An operand has no name. */
  readonly all: readonly { readonly name?: string; readonly value?: string | undefined }[];
  readonly operands: readonly string[];
  /** The first option that is not known, without its value. The operands may then include values. */
  readonly unknown: string | undefined;
  has(...names: readonly string[]): boolean;
}

export function readArguments({ program, words }: Pick<Call, 'program' | 'words'>): Arguments {
  const known = Object.hasOwn(KNOWN, program) ? KNOWN[program as keyof typeof KNOWN].split(/\s+/) : [];
  const options = Object.fromEntries(
    known.map((one) => [one.replace('=', ''), { type: one.endsWith('=') ? 'string' : 'boolean' } as const]),
  );
  const args = program === 'tar' ? withDashes(words.slice(1), known) : words.slice(1);
  const { tokens } = parseArgs({ args, options, strict: false, tokens: true });
  const given = tokens.filter((token) => token.kind === 'option');
  return {
    all: tokens.filter((token) => token.kind !== 'option-terminator'),
    operands: tokens.flatMap((token) => (token.kind === 'positional' ? token.value : [])),
    // A digit is a level of compression.
    unknown: given.find(({ name }) => !Object.hasOwn(options, name) && !/^\d$|^no-/.test(name))?.rawName,
    has: (...names) => given.some(({ name }) => names.includes(name)),
  };
}

/** In `tar cfz out.tgz data`, the values follow in the order of the letters. */
function withDashes([first = '', ...rest]: readonly string[], known: readonly string[]): string[] {
  if (first.startsWith('-')) return [first, ...rest];
  const options = first
    .split('')
    .flatMap((letter) => [`-${letter}`, ...(known.includes(`${letter}=`) ? rest.splice(0, 1) : [])]);
  return [...options, ...rest];
}
