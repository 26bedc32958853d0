import { type Command, Option } from "commander";
import type { MetricsFormat } from "../features/monitoring/metrics-text.ts";
import type { ActionWrapper } from "./output.ts";

export function addMetricsCommand(program: Command, run: ActionWrapper): void {
  program
    .command("metrics")
    .description("print metrics in the OpenMetrics format")
    .addOption(
      new Option("--format <format>", "declare the type of counters, as this format requires").choices([
        "openmetrics",
        "prometheus",
      ]),
    )
    .action(
      run(async (fleet, { format }: { format?: MetricsFormat }) => {
        const { runMetrics } = await import("../features/monitoring/metrics.ts");
        return runMetrics(fleet, format);
      }),
    );
}
