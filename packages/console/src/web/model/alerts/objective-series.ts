/** The series that an objective records. Each has the labels `service_name` and `objective`. */
export const recorded = {
  requests: 'objective:requests:count1m',
  failures: 'objective:failures:count1m',
  target: 'objective:target:ratio',
  burnRate: (window: string): string => `objective:burn_rate:ratio${window}`,
};
