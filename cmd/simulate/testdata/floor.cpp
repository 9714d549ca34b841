// The baseline for the speed benchmarks: a minimal discrete-event loop with a binary heap
// and one histogram, which models nothing specific to Redis. It sends 240,000 operations
// per second, at random intervals and on 100,000 keys, to three servers that are 100 µs
// away and take 10 µs per operation.
//
//     g++ -O3 -march=native -std=c++20 floor.cpp -o /tmp/floor && /tmp/floor 10
//
// The argument is the number of seconds to simulate. The output includes the operation count.

#include <bit>
#include <cmath>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <queue>
#include <random>
#include <vector>

enum Kind : uint32_t { arrives, received, served, answered };

struct Event {
	int64_t at;
	uint64_t order;
	Kind kind;
	uint32_t operation;
	bool operator<(const Event &other) const { return at > other.at || (at == other.at && order > other.order); }
};

struct Operation {
	int64_t start;
	int server;
	int next; // link in its server's queue or in the free list
};

int main(int count, char **arguments) {
	const int64_t end = atof(arguments[count - 1]) * 1e9, network = 100'000, service = 10'000;
	std::mt19937_64 random(1);
	std::exponential_distribution<double> gap(240e3 / 1e9);
	std::vector<uint8_t> serverOf(100'000);
	for (size_t key = 0; key < serverOf.size(); key++) serverOf[key] = random() % 3;
	std::vector<uint64_t> latency(64 * 128); // histogram with 128 buckets per power of two
	std::vector<Operation> operations;
	std::priority_queue<Event> events;
	uint64_t order = 0, ended = 0;
	int free = -1, first[3] = {-1, -1, -1}, last[3];
	auto post = [&](int64_t at, Kind kind, uint32_t operation) { events.push({at, ++order, kind, operation}); };

	for (post(gap(random), arrives, 0); !events.empty();) {
		const auto [now, _, kind, id] = events.top();
		events.pop();
		if (kind == arrives) {
			if (now >= end) continue;
			int started = free;
			if (free < 0) {
				started = operations.size();
				operations.emplace_back();
			} else {
				free = operations[free].next;
			}
			operations[started] = {now, serverOf[random() % serverOf.size()], -1};
			post(now + network, received, started);
			post(now + int64_t(gap(random)), arrives, 0);
			continue;
		}
		const int server = operations[id].server;
		if (kind == received && first[server] < 0) {
			first[server] = last[server] = id;
			post(now + service, served, id);
		} else if (kind == received) {
			last[server] = operations[last[server]].next = id;
		} else if (kind == served) {
			first[server] = operations[id].next;
			if (first[server] >= 0) post(now + service, served, first[server]);
			post(now + network, answered, id);
		} else {
			const uint64_t took = now - operations[id].start, shift = std::max(0, int(std::bit_width(took)) - 7);
			latency[shift * 128 + (took >> shift)]++;
			operations[id].next = free;
			free = id;
			ended++;
		}
	}
	uint64_t below = 0, p99 = 0;
	while (below < ended * 99 / 100) below += latency[p99++];
	printf("RESULT n=%lu p99_us=%.0f\n", ended, double(p99 % 128 << p99 / 128) / 1e3);
}
