/**
 * The limits of the figures that miss their budgets or have no margin, by name. The budget stays the goal, and a run
 * fails only above the limit, which is about a tenth above the recorded figure. Lower a limit when its figure improves.
 */
export const limits: ReadonlyMap<string, number> = new Map([
  ["30 accounts, first apply", 0.95],
  ["30 accounts, first apply, 50 ms latency", 0.44],
  ["First apply, CPU time of the hosts with 8 hosts", 1.55],
  ["First apply, CPU time of the controller with 8 hosts", 9.6],
  ["First apply, CPU time (same files)", 45],
  ["First apply, peak memory per instance (same files)", 16.8],
  ["No-op plan, peak memory per instance (per-host files)", 13.3],
  ["First apply, CPU time (per-host files)", 48],
  ["First apply, peak memory per instance (per-host files)", 18.4],
  ["Worst growth for ten times 20 module calls", 16],
  ["Worst growth for ten times 200 steps in one circuit", 15.5],
  ["Worst growth for ten times 100 hosts with 40 mixed steps", 13.5],
  ["`validate` of 1,000 hosts, CPU time", 5.2],
  ["`lint` of 1,000 hosts, CPU time", 7.1],
  ["`lint` of 10,000 hosts, peak memory", 1440],
  ["Plan with -engine=tofu, time added to the embedded engine's", 1.4],
]);
