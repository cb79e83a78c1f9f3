// Files of tests that take long and rarely break, each with the reason. They leave their own projects, and make the project `rarely`.
export const RARELY: Readonly<Record<string, string>> = {
  'cli/ci': 'runs the linters of five CI systems on templates that seldom change',
  'cli/clean-published': 'reads what older releases wrote, which no longer changes',
  'cli/dist': 'compiles copies of the sources; each other test of the program runs what was compiled',
  'cli/drill-files':
    'starts the type checker many times; `mistakes.test.ts` has wrong drill files for each change',
  'cli/hand-over': 'repeats commands that have tests of their own, in the order of an auditor',
  'cli/merge-runs': 'is about shards; `unit/pipeline/report/merge.test.ts` covers how they are merged',
  'cli/thousand-runs': 'measures speed',
  'cli/tunnel': 'is about ssh, and one file that nothing else touches',
  'programs/manifest/cancels-count': 'starts three database servers, one of them from conda-forge',
  'programs/manifest/gives-way': 'starts a database server for each test, one with thousands of tables',
  'programs/manifest/servers': 'starts two database servers, and waits for locked tables',
  'nights/damaged-repositories': 'mostly waits until restic takes a file for lost',
  'nights/killed-with-keys': 'kills drills at random moments; `secrets.test.ts` kills one for each change',
  'nights/nights': 'mostly waits for runs that overlap; `lost.test.ts` has failed nights for each change',
  'programs/attest-on-branch': 'replays nights with git; `ledger-branch.test.ts` covers the branch',
  'programs/dumps/kinds':
    'starts database servers to see what their tools write, which changes with their versions',
  'programs/dumps/newest-row':
    'starts database servers for their dumps; `gaps-in-backups.test.ts` reads written ones',
  'programs/dumps/postgres-method': 'starts a server for the method that the drills of CI use, too',
  'programs/formats/real-trees':
    'reads all of /usr/share and /usr/lib; `files.test.ts` has odd files for each change',
  'programs/git-advice': 'follows advice whose texts seldom change',
  'programs/honest-nights': 'replays fifty nights with git; `ledger-branch.test.ts` covers the branch',
  'programs/init-layouts':
    'builds the layouts of twenty backup tools; `init-from-store.test.ts` has the usual ones',
  'programs/many-tables': 'measures locks in a large database',
  'programs/pull-images': 'is mostly about skopeo and its registry',
  'programs/store/borg':
    'starts borg some hundred times; `own-backup-lab` restores from borg for each change',
  'programs/store/missing-tools': 'is about machines without a tool',
  'programs/time-stamp-token': 'reads a format that is fixed, with certificates from OpenSSL',
  'programs/verify-by-hand': 'runs a script for a format that is fixed',
  'programs/verify-flips': 'flips random bits; `attacks.test.ts` changes each kind of file',
  'unit/pipeline/verify/trends/figures': 'simulates years of nights for the figures in the manual',
  'unit/swarm-backup/file/file': 'derives keys from passphrases, for a format that is fixed',
};
