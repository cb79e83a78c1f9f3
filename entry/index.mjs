// The entry 'swarm-drill': every value that src/index.ts exports.
import { loadLibrary } from './load.mjs';

export const {
  attach,
  backupDrill,
  baselines,
  check,
  checks,
  composeProject,
  disasters,
  drill,
  methods,
  minutes,
  operator,
  recoveries,
  seconds,
  stack,
  storedBackup,
  Swarm,
} = await loadLibrary('index');
