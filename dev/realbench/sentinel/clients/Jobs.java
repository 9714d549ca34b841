// The same load and output as jobs.py, for JedisJobs and LettuceJobs.
import java.util.concurrent.*;

class Jobs {
    static final ExecutorService threads = Executors.newCachedThreadPool();
    static final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    static void report(String label, long start, String outcome) {
        System.out.println(label + " 0 " + start + " " + (System.currentTimeMillis() - start) + " " + outcome);
    }

    static String attempt(Runnable command) {
        try {
            command.run();
            return "ok";
        } catch (RuntimeException e) {
            return e.getClass().getSimpleName() + " " + e.getMessage();
        }
    }

    static void start(String label, String load, Runnable add, Runnable take) {
        threads.submit(() -> {
            while (true) {
                String outcome = attempt(take);
                report(label + "/consumer", System.currentTimeMillis(), outcome);
                if (!outcome.equals("ok")) Thread.sleep(1000);
            }
        });
        if (load.equals("idle")) return;
        Runnable produce = () -> report(label + "/producer", System.currentTimeMillis(), attempt(add));
        timer.scheduleAtFixedRate(() -> threads.submit(produce), 0, 100, TimeUnit.MILLISECONDS);
    }
}
