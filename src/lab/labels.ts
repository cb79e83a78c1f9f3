// Labels by which swarm-drill finds everything that it created.
export { ownerIsAlive, ownerIsGone, ownerOf } from '../support/owner.ts';

/** On everything of a run, with the run's id. */
export const RUN_LABEL = 'swarm-drill.run';
/** The process that owns the object: see `ownerOf`. */
export const OWNER_LABEL = 'swarm-drill.owner';
/** On what `--keep` leaves. */
export const KEPT_LABEL = 'swarm-drill.kept';
/** How long that is kept, since it may contain production data; `clean --all` removes it sooner. */
export const KEPT_MS = 24 * 3_600_000;
export const DRILL_LABEL = 'swarm-drill.drill';
/** Part of a drill that a container is, e.g. `manager-1-1` or `vault`; names its log file. */
export const PART_LABEL = 'swarm-drill.part';
/** On throwaway containers, also inside nodes. Inventories leave them out. */
export const TOOL_LABEL = 'swarm-drill.tool';
/** On nodes: `manager` or `worker`. */
export const ROLE_LABEL = 'swarm-drill.role';
/** On what is cached between runs, with the cache key. */
export const CACHE_LABEL = 'swarm-drill.cache';
