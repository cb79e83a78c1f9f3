// The commands that an operator would run on a swarm, for use in a drill's functions. Each command is a line
// of the report's runbook.
export { activateNode, drainNode, pinService, runDocker, scaleService } from './commands.ts';
export { restoreWhileStopped, volumeMountedAt } from './volumes.ts';
