/**
 * The limits of the figures that miss their budgets for a known reason, by name. The budget stays the goal, and a run
 * fails only above the limit, which is about a tenth above the recorded figure. Lower a limit when its figure improves.
 */
export const limits: ReadonlyMap<string, number> = new Map([
  ["30 accounts, first apply", 0.72],
  ["30 accounts, first apply, 50 ms latency", 0.54],
  ["file of 1,200 MB, first copy", 2.45],
  ["First apply, CPU time (same files)", 36],
  ["First apply, peak memory per instance (same files)", 14.2],
  ["No-op plan, peak memory per instance (per-host files)", 11.1],
  ["First apply, CPU time (per-host files)", 42.5],
  ["First apply, peak memory per instance (per-host files)", 15.6],
]);
