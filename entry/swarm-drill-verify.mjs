#!/usr/bin/env node
// The command `swarm-drill-verify`, which is `swarm-drill verify`.
process.argv.splice(2, 0, 'verify');
await import('./swarm-drill.mjs');
