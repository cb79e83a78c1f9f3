// What people type at a swarm, for the phases of drills. Each command is a line of the report's runbook.
export { activateNode, drainNode, pinService, runDocker, scaleService } from './commands.ts';
export { restoreWhileStopped, volumeMountedAt } from './volumes.ts';
