// What `--help` shows of each command, so that it need not load them. test/cli/loading.test.ts compares this with the commands themselves.
import type { Groups, Listings } from './command-line.ts';

export const GROUPS: Groups = {
  'Test a backup:': ['init', 'run', 'validate', 'list', 'watch', 'open', 'accept'],
  'Test every night:': ['ci', 'notify', 'status', 'history', 'report'],
  'In production:': ['manifest', 'restore', 'swarm'],
  'Evidence for auditors:': ['keys', 'attest', 'verify', 'export'],
  'Develop swarm-drill:': ['test', 'bench'],
  'Solve problems:': ['doctor', 'clean'],
};

export const LISTINGS: Listings = {
  run: { usage: '[options] [drill...]', description: 'run drills (default: all) and write their reports' },
  watch: {
    usage: '[options] <drill>',
    description: 'run a drill, and rerun it whenever its drill file, compose files or runbook change',
  },
  list: {
    usage: '[options]',
    description: 'list the drills with their tags, topology, objectives and last result',
  },
  doctor: { usage: '[options]', description: 'check what this machine can run, and how to fix problems' },
  clean: { usage: '[options]', description: 'remove the leftovers of killed runs from the Docker engine' },
  open: {
    usage: '[options] [drill] [service:port...]',
    description:
      'forward the ports of an application that `run --keep` left running, to open it in a browser',
  },
  init: {
    usage: '[options] [file...]',
    description: 'generate a drill from the compose files of a project or stack, to test its backup',
  },
  validate: {
    usage: '[options] [drill...]',
    description: 'check drill files, backups, images and disk space, without running anything',
  },
  restore: {
    usage: '[options] [drill...]',
    description: 'restore the backup of a drill for real: fill volumes and databases, and start the services',
  },
  manifest: {
    usage: '[options] [project...]',
    description: "record production's files and row counts, for drills to compare the backup with",
  },
  accept: {
    usage: '[options] <drill> <thing...>',
    description:
      'accept a finding: the data was deleted on purpose, production has the same problem, or the problem occurs only in the lab',
  },
  report: {
    usage: '[options] <directory...>',
    description:
      'rebuild the reports of a run, or of one drill, from the journals; or merge several runs into one',
  },
  attest: {
    usage: '[options] <run...>',
    description:
      'sign a statement about a run: a review, an approval, an exception, or the closure of a finding',
  },
  keys: { description: 'create and show the keys that sign evidence' },
  history: {
    usage: '[options] [drill]',
    description:
      'list earlier runs, or the results of one drill; can also save the recovery times, so that later runs can detect a slowdown',
  },
  status: {
    usage: '[options]',
    description: 'print the state of all drills: last result, last recovery, what is overdue',
  },
  verify: {
    usage: '[options] <directory>',
    description: 'verify signed evidence offline, and list what the evidence does not prove',
  },
  notify: { description: 'test the notifications about runs' },
  ci: { description: 'set up scheduled runs' },
  export: {
    usage: '[options] <directory...>',
    description:
      'export the recovery plan, or evidence for auditors as a printable page or for compliance tools (OSCAL, CycloneDX); can also collect all CI runs in one directory',
  },
  swarm: {
    description: "back up a swarm's state from one of its managers to an encrypted file, or restore it",
  },
  'run-for-vitest': { description: '' },
  test: {
    usage: '[arguments...]',
    description:
      'run the tests of swarm-drill with vitest, e.g. "test --project unit journal"; without --project, only the quick tests run',
  },
  bench: { usage: '[part...]', description: 'measure how fast swarm-drill is on this machine' },
};
