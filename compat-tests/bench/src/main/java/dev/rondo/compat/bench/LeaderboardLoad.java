package dev.rondo.compat.bench;

import java.util.SplittableRandom;

/** Sorted sets of players. Of ten requests, five raise a score, three ask for a rank, and two for the top ten. */
final class LeaderboardLoad implements Load {
    private static final int BOARDS = 16;
    private static final int PLAYERS = BOARDS * 10_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private int added;

    @Override
    public boolean isFilled() {
        return added == PLAYERS;
    }

    @Override
    public User newUser() {
        return last -> {
            int choice = isFilled() ? random.nextInt(10) : 0;
            int player = isFilled() ? random.nextInt(PLAYERS) : added++;
            String board = "board:" + player % BOARDS;
            if (choice < 5) {
                return Request.of("ZINCRBY", board, Integer.toString(random.nextInt(1000)), "player:" + player);
            }
            return choice < 8
                    ? Request.of("ZREVRANK", board, "player:" + player)
                    : Request.of("ZREVRANGE", board, "0", "9", "WITHSCORES");
        };
    }
}
