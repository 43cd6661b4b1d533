// tsc fails if the generated types reject the first value, or accept one of the others.
export const member: Api.ClusterInfo_Member = { leads: true };

// @ts-expect-error: an unknown field
export const misspelled: Api.ClusterInfo_Member = { leeds: true };

// @ts-expect-error: a field's name in the .proto file, instead of its JSON name
export const snakeCase: Api.ClusterInfo = { survives_loss: undefined };

// @ts-expect-error: a wrong type
export const mistyped: Api.ListResponse = { runs: [{ message: 1 }] };
