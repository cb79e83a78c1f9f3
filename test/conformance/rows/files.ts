// Backups of a volume whose files belong to the user 1000.
import type { RoundTrip } from '../support/host.ts';
import {
  afterRestore,
  declared,
  duringJob,
  fault,
  good,
  type Row,
  toleratedByJob,
  warning,
} from '../support/row.ts';

/** @param more creates further files @param metadata runs after `chown`, which would remove capabilities and set-uid bits */
const seedWith = (more = '', metadata = ''): string => `cd data; mkdir -p img/2026 docs
  echo cat >img/2026/cat.png; echo dog >img/2026/dog.jpg; echo report >docs/report.txt; echo a=1 >settings.ini
  ${more}
  chown -hR 1000:1000 .
  ${metadata}`;

const FILES = seedWith();
const SYMLINK = seedWith('ln -s docs/report.txt latest');
const HARD_LINK = seedWith('ln docs/report.txt copy.txt');
const PROGRAM = 'cp /usr/bin/true hook';
const XATTR = seedWith('', 'setfattr -n user.checksum -v 1234 docs/report.txt');
const ACL = seedWith('', 'setfacl -m u:33:rw docs/report.txt');
const CAPABILITY = seedWith(PROGRAM, 'setcap cap_net_bind_service=ep hook');
const ALL_ATTRIBUTES = seedWith(
  `${PROGRAM}; ln -s docs/report.txt latest; ln settings.ini same.ini; mkdir empty; mkfifo queue`,
  'setfattr -n user.a -v 1 settings.ini docs; setfacl -m u:33:r,d:u:33:r img; chmod u+s hook; setcap cap_net_raw=ep hook',
);
const WITH_ATTRIBUTES = "--xattrs --xattrs-include='*' --acls";

/** The POSIX format keeps nanoseconds, so that the strict policy fails only for the fault. */
const tar = (seed: string, create = '', extract = ''): RoundTrip => ({
  seed,
  backup: `tar --format=posix ${create} -C data -cf data.tar .`,
  restore: `tar ${extract} -C data -xf data.tar`,
});

const rsync = (seed: string, options: string): RoundTrip => ({
  seed,
  backup: `rsync ${options} data/ mirror`,
  restore: 'cp -a mirror/. data',
});

/** The mirror has an earlier `settings.ini` of the same size. */
const OLD_MIRROR = `${FILES}\ncp -a . ../mirror; echo a=0 >../mirror/settings.ini`;

/** The shell expands `*` without hidden files, and the archive has no entry for the root. */
const star = (seed: string): RoundTrip => ({
  seed,
  backup: 'cd data; tar --format=posix -cf ../data.tar *',
  restore: 'tar -C data -xf data.tar',
});

const GOOD = [
  good('tar with every attribute', tar(ALL_ATTRIBUTES, WITH_ATTRIBUTES, WITH_ATTRIBUTES), { strict: 'pass' }),
  good('rsync with every attribute', rsync(ALL_ATTRIBUTES, '-aHAX')),
  good(
    'tar -czf, which rounds times',
    { seed: FILES, backup: 'tar -C data -czf data.tar.gz .', restore: 'tar -C data -xzf data.tar.gz' },
    { strict: 'fail' },
  ),
  good('a restore that sets no times', tar(FILES, '', '--touch'), { strict: 'fail' }),
  good(
    'a socket, which tar skips',
    tar(seedWith(`python3 -c "import socket; socket.socket(socket.AF_UNIX).bind('app.sock')"`)),
    { strict: 'fail' },
  ),
  good(
    'a sparse file that is restored in full',
    tar(seedWith('truncate -s 1M disk.img; echo end >>disk.img')),
  ),
  good(
    'dangling, absolute and circular symlinks',
    tar(seedWith('ln -s gone a; ln -s /etc/hostname b; ln -s c c')),
    {
      strict: 'pass',
    },
  ),
  good(
    'names with line breaks, quotes and bytes that are no UTF-8',
    tar(
      seedWith(
        String.raw`touch -- $'a\nb' $'caf\xe9' 'café' '-rf' 'it'\''s "x"' 'back\slash' docs.txt docs-old`,
      ),
    ),
    { strict: 'pass' },
  ),
  good('a job without the hidden marker', afterRestore(star(FILES), 'chown 1000:1000 data')),
];

const LOST_FILES = [
  fault(
    'the job archives another directory',
    { ...tar(FILES), backup: 'mkdir unused; tar -C unused -cf data.tar .' },
    { code: 'mount-not-restored', names: 'data' },
  ),
  fault(
    'a second volume is not in the job',
    {
      ...tar(`echo icon >icons/1.svg; ${FILES}`),
      volumes: ['data', 'icons'],
      targets: { data: { files: '/data.tar' } },
    },
    { code: 'mount-not-restored', names: 'icons' },
  ),
  fault('an excluded directory', tar(FILES, '--exclude=img'), { code: 'directory-missing', names: 'img' }),
  fault(
    '--exclude-vcs drops a repository',
    tar(seedWith('mkdir docs/.git; echo ref >docs/.git/HEAD'), '--exclude-vcs'),
    {
      code: 'directory-missing',
      names: 'docs/.git',
    },
  ),
  fault('an excluded file extension', tar(FILES, "--exclude='*.png'"), {
    code: 'files-missing',
    names: 'cat.png',
  }),
  fault('* skips a hidden file', afterRestore(star(seedWith('echo KEY=1 >.env')), 'chown 1000:1000 data'), {
    code: 'files-missing',
    names: '.env',
  }),
  fault('rsync --max-size', rsync(seedWith('seq 9999 >docs/video.mp4'), '-a --max-size=10k'), {
    code: 'files-missing',
    names: 'video.mp4',
  }),
  fault('rsync --min-size drops an empty file', rsync(seedWith('touch installed.lock'), '-a --min-size=1'), {
    code: 'files-missing',
    names: 'installed.lock',
  }),
  fault(
    'an incremental archive without the full one',
    tar(seedWith('touch -d 2020-01-01 img/2026/dog.jpg'), '--newer-mtime=2021-01-01'),
    { code: 'files-missing', names: 'dog.jpg' },
  ),
  fault('rsync without --links', rsync(SYMLINK, '-rptgo'), { code: 'symlinks-changed', names: 'latest' }),
];

const CHANGED_FILES = [
  fault('rsync --ignore-existing keeps an old version', rsync(OLD_MIRROR, '-a --ignore-existing'), {
    code: 'files-changed',
    names: 'settings.ini',
  }),
  fault('rsync --size-only keeps old content with the new time', rsync(OLD_MIRROR, '-a --size-only'), {
    code: 'files-changed',
    names: 'settings.ini',
  }),
  fault(
    'one byte at the end of a large file',
    afterRestore(
      tar(seedWith('truncate -s 3M docs/video.mp4')),
      'printf x | dd of=data/docs/video.mp4 bs=1 seek=3145727 conv=notrunc',
    ),
    { code: 'files-changed', names: 'video.mp4' },
  ),
  fault(
    'tar --dereference replaces a symlink with a file',
    tar(SYMLINK, '--dereference --hard-dereference'),
    {
      code: 'symlinks-changed',
      names: 'latest',
    },
  ),
  fault('rsync --munge-links', rsync(SYMLINK, '-a -M--munge-links'), {
    code: 'symlinks-changed',
    names: 'latest',
  }),
  fault(
    'tar --transform also rewrites the target of a symlink',
    tar(SYMLINK, "--transform='s,^,backup/,'", '--strip-components=1'),
    { code: 'symlinks-changed', names: 'latest' },
  ),
];

const lostAttributes = (aspect: string, names: string, option: string) => ({
  code: 'attributes-lost',
  names,
  params: { aspect },
  advice: [option, 'loses'],
});

const LOST_ATTRIBUTES = [
  fault('tar without --xattrs', tar(XATTR), lostAttributes('extended attributes', 'report.txt', '--xattrs')),
  fault(
    'rsync -a drops an attribute of a directory',
    rsync(seedWith('', 'setfattr -n user.id -v 7 docs'), '-a'),
    lostAttributes('extended attributes', 'docs', '--xattrs'),
  ),
  fault(
    'tar --xattrs extracts no capabilities',
    tar(CAPABILITY, '--xattrs', '--xattrs'),
    lostAttributes('file capabilities', 'hook', '--xattrs'),
  ),
  fault('tar without --acls', tar(ACL), lostAttributes('ACLs', 'report.txt', '--acls')),
  fault(
    'tar without --acls drops a default ACL',
    tar(seedWith('', 'setfacl -m d:u:33:rwx docs')),
    lostAttributes('ACLs', 'docs', '--acls'),
  ),
  fault(
    '`loses` names another aspect',
    { ...tar(ACL), loses: ['extended attributes'] },
    lostAttributes('ACLs', 'report.txt', '--acls'),
  ),
];

const LOST_ACCESS = [
  fault('tar --no-same-owner', tar(FILES, '', '--no-same-owner'), {
    code: 'access-lost',
    names: /docs|img|settings\.ini|root/,
    advice: ['loses'],
  }),
  fault("the mount's root becomes root's", star(FILES), { code: 'access-lost', names: 'data' }),
  fault(
    "a private key becomes root's",
    afterRestore(tar(seedWith('install -m 600 /dev/null tls.key')), 'chown 0:0 data/tls.key'),
    { code: 'access-lost', names: 'tls.key' },
  ),
  fault('a program is no longer executable', rsync(seedWith(PROGRAM), '-a --chmod=F644'), {
    code: 'access-lost',
    names: 'hook',
  }),
  fault('a directory is no longer writable', afterRestore(tar(FILES), 'chmod a-w data/docs'), {
    code: 'access-lost',
    names: 'docs',
  }),
];

const WARNED = [
  warning('another group', tar(seedWith('', 'chgrp 33 settings.ini'), '--group=:1000 --numeric-owner'), {
    code: 'metadata-changed',
    names: 'settings.ini',
  }),
  warning(
    "a file of root becomes the application's",
    tar(seedWith('', 'chown 0 settings.ini'), '--owner=:1000 --numeric-owner'),
    {
      code: 'metadata-changed',
      names: 'settings.ini',
    },
  ),
  warning('a wider mode', rsync(seedWith('chmod 600 settings.ini'), '-a --chmod=F644'), {
    code: 'metadata-changed',
    names: 'settings.ini',
  }),
  warning('a lost set-uid bit', tar(seedWith(PROGRAM, 'chmod u+s hook'), '--mode=u-s'), {
    code: 'metadata-changed',
    names: 'hook',
  }),
  warning('rsync without --hard-links', rsync(HARD_LINK, '-a'), {
    code: 'metadata-changed',
    names: /copy\.txt|report\.txt/,
  }),
  warning('rsync --prune-empty-dirs', rsync(seedWith('mkdir spool'), '-a --prune-empty-dirs'), {
    code: 'empty-directories-missing',
    names: 'spool',
  }),
];

const TOLERATED = [
  toleratedByJob(
    'rsync without --delete restores a deleted file',
    rsync(`${FILES}\ncp -a . ../mirror; echo old >../mirror/deleted.txt`, '-a'),
    {
      code: 'files-added',
      names: 'deleted.txt',
    },
  ),
  toleratedByJob('a file changes during the job', duringJob(tar(FILES), 'echo b=2 >>data/settings.ini'), {
    code: 'files-changed',
    names: 'settings.ini',
  }),
  toleratedByJob('a file is deleted during the job', duringJob(tar(FILES), 'rm data/img/2026/cat.png'), {
    code: 'files-missing',
    names: 'cat.png',
  }),
];

const DECLARED = [
  declared('extended attributes', tar(XATTR), ['extended attributes']),
  declared('file capabilities', tar(CAPABILITY), ['file capabilities']),
  declared('ACLs', tar(ACL), ['ACLs']),
  declared('owners', tar(FILES, '', '--no-same-owner'), ['owner', 'root directory']),
  declared('symlinks', rsync(SYMLINK, '-rptgo'), ['symbolic links']),
];

export const FILE_ROWS: readonly Row[] = [
  ...GOOD,
  ...LOST_FILES,
  ...CHANGED_FILES,
  ...LOST_ATTRIBUTES,
  ...LOST_ACCESS,
  ...WARNED,
  ...TOLERATED,
  ...DECLARED,
];
