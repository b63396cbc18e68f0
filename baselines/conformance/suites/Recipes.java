import static java.util.concurrent.TimeUnit.SECONDS;

import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** Checks Curator's lock and leader latch through faults. The arguments are the connect string and the control URL. */
public class Recipes {
    private static final int SESSION_TIMEOUT_MS = 10_000;
    private static String servers;
    private static String control;

    public static void main(String[] args) {
        servers = args[0];
        control = args[1];
        try {
            latchFollowsQuorumAndSessions();
            lockExcludes();
            lockSurvivesLeaderCrash();
            System.exit(0);
        } catch (Throwable error) {
            error.printStackTrace();
            System.exit(1);
        }
    }

    private static void lockExcludes() throws Exception {
        CuratorFramework reader = connect();
        reader.create().forPath("/counter", "0".getBytes());
        Callable<Void> increments = () -> {
            try (CuratorFramework client = connect()) {
                InterProcessMutex lock = new InterProcessMutex(client, "/locks/counter");
                for (int i = 0; i < 25; i++) {
                    lock.acquire();
                    int value = Integer.parseInt(new String(client.getData().forPath("/counter")));
                    client.setData().forPath("/counter", Integer.toString(value + 1).getBytes());
                    lock.release();
                }
            }
            return null;
        };
        List<Callable<Void>> tasks = List.of(increments, increments, increments, increments);
        for (Future<Void> task : Executors.newCachedThreadPool().invokeAll(tasks, 60, SECONDS)) {
            task.get();
        }
        await("four clients lose no increment under the lock",
                () -> new String(reader.getData().forPath("/counter")).equals("100"));
        reader.close();
    }

    private static void lockSurvivesLeaderCrash() throws Exception {
        try (CuratorFramework first = connect(); CuratorFramework second = connect()) {
            InterProcessMutex holder = new InterProcessMutex(first, "/locks/job");
            InterProcessMutex waiter = new InterProcessMutex(second, "/locks/job");
            holder.acquire();
            execute("crash leader\nuntil established");
            check("the lock stays with its holder for more than a session timeout after a leader crash",
                    !waiter.acquire(13, SECONDS));
            holder.release();
            check("the released lock passes to the waiter", waiter.acquire(30, SECONDS));
            waiter.release();
        }
    }

    private static void latchFollowsQuorumAndSessions() throws Exception {
        connect();
        List<CuratorFramework> clients = List.of(connect(), connect(), connect());
        List<LeaderLatch> latches = new ArrayList<>();
        for (CuratorFramework client : clients) {
            LeaderLatch latch = new LeaderLatch(client, "/latch");
            latch.start();
            latches.add(latch);
        }
        Callable<List<LeaderLatch>> leaders = () -> latches.stream().filter(LeaderLatch::hasLeadership).toList();
        await("the latch elects one leader", () -> leaders.call().size() == 1);

        LeaderLatch closed = leaders.call().get(0);
        closed.close();
        await("another participant leads after the leader closes", () -> leaders.call().size() == 1);

        // The idle first session takes c1, so these are c2 to c4.
        LeaderLatch isolated = leaders.call().get(0);
        execute("isolate c" + (latches.indexOf(isolated) + 2) + "\nuntil session ended");
        await("the other participant leads after the leader's session expires",
                () -> !isolated.hasLeadership() && leaders.call().size() == 1);
        execute("heal");

        execute("crash n1\ncrash n2");
        await("nobody leads without a quorum", () -> leaders.call().isEmpty());
        execute("restart n1\nrestart n2\nuntil established");
        await("one participant leads when the quorum is back", () -> leaders.call().size() == 1);

        execute("crash leader\nuntil established\nrestart n1\nrestart n2\nrestart n3");
        await("one participant leads after a leader crash", () -> leaders.call().size() == 1);
    }

    private static CuratorFramework connect() throws Exception {
        CuratorFramework client =
                CuratorFrameworkFactory.newClient(servers, SESSION_TIMEOUT_MS, SESSION_TIMEOUT_MS, new RetryNTimes(20, 500));
        client.start();
        if (!client.blockUntilConnected(30, SECONDS)) {
            throw new AssertionError("cannot connect to " + servers);
        }
        return client;
    }

    private static void execute(String lines) throws Exception {
        HttpURLConnection request = (HttpURLConnection) URI.create(control + "/do").toURL().openConnection();
        request.setDoOutput(true);
        request.getOutputStream().write(lines.getBytes());
        if (request.getResponseCode() != 200) {
            throw new AssertionError(new String(request.getErrorStream().readAllBytes()));
        }
    }

    private static void await(String expectation, Callable<Boolean> condition) throws Exception {
        boolean holds = condition.call();
        for (int attempt = 0; attempt < 600 && !holds; attempt++) {
            Thread.sleep(100);
            holds = condition.call();
        }
        check(expectation, holds);
    }

    private static void check(String expectation, boolean holds) {
        if (!holds) {
            throw new AssertionError("expected: " + expectation);
        }
        System.out.println("ok " + expectation);
    }
}
