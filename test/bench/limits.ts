/**
 * The limits of the figures that miss their budgets or have no margin, by name. The budget stays the goal, and a run
 * fails only above the limit, which is about a tenth above the recorded figure. Lower a limit when its figure improves.
 */
export const limits: ReadonlyMap<string, number> = new Map([
  ["30 accounts, first apply", 0.95],
  ["30 accounts, first apply, 50 ms latency", 0.44],
  ["First apply, CPU time of the hosts with 8 hosts", 1.55],
  ["First apply, CPU time of the controller with 8 hosts", 9.6],
  ["No-op plan, CPU time (same files)", 9.8],
  ["First apply, CPU time (same files)", 57],
  ["First apply, peak memory per instance (same files)", 12.3],
  ["No-op plan with -limit to one host, CPU time (same files)", 0.18],
  ["No-op plan, CPU time (per-host files)", 14],
  ["First apply, CPU time (per-host files)", 55],
  ["First apply, peak memory per instance (per-host files)", 13.6],
  ["Worst growth for ten times 20 module calls", 13],
  ["`lint` of 1,000 hosts, CPU time", 5.5],
  ["`lint` of 10,000 hosts, peak memory", 1220],
  ["Plan with -engine=tofu, time added to the embedded engine's", 1.4],
]);
